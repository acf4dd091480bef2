package systemd

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// offline is the real systemctl, working on the files alone, except that
// the unit always counts as running.
const offline = `d=/etc/systemd/system
export SYSTEMD_OFFLINE=1
[ "$1" = show ] || exec /bin/systemctl "$@"
printf '%s\n' Id=shop.service Names=shop.service LoadState=loaded ActiveState=active SubState=running "FragmentPath=$d/shop.service" \
	"DropInPaths=$(find "$d" -name '*.conf')" "UnitFileState=$(/bin/systemctl is-enabled shop)" NeedDaemonReload=no`

func TestEnabledUnitFollowsItsInstallSection(t *testing.T) {
	for name, c := range map[string]struct {
		change sh.Script
		steps  int
		want   string
	}{
		"nothing":        {":", 0, "old.target.wants store.service"},
		"added by hand":  {"mkdir x.target.wants && ln -s ../shop.service x.target.wants", 0, "old.target.wants store.service x.target.wants"},
		"another target": {"sed -i s/=old/=new/ shop.service", 1, "new.target.wants old.target.wants store.service"},
		"moved by hand":  {"mv old.target.wants x.target.wants", 1, "old.target.wants store.service x.target.wants"},
		"only its alias": {"rm -r old.target.wants", 1, "old.target.wants store.service"},
		"drop-in":        {`mkdir shop.service.d && printf '[Install]\nWantedBy=\nRequiredBy =\tnew.target' >shop.service.d/a.conf`, 1, "new.target.requires old.target.wants store.service"},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": offline})
		taskstest.Files(map[string]string{"/system/shop.service": "[Service]\nExecStart=/bin/true\n[Install]\nAlias=store.service\nWantedBy=old.target\n"})(t, h.Root)
		u := Running("shop")
		u.pacemaker = h.Root + "/none"
		h.Mount(`mount --bind "$ROOT/system" ` + directory)
		const in = "cd " + directory + " && "
		if err := h.Run(in + "systemctl enable shop && " + c.change).Err(); err != nil {
			t.Fatal(err)
		}
		change, r := h.Apply(u)
		links := strings.Join(strings.Fields(h.Run(in+"find . -type l | cut -d/ -f2 | sort").Stdout), " ")
		if left, err := h.Plan(u); r.Err() != nil || len(change.Steps) != c.steps || links != c.want || err != nil || !left.Empty() {
			t.Errorf("%s: %slinks are %s; %v, %v", name, taskstest.Differences(change), links, r.Err(), err)
		}
	}
}
