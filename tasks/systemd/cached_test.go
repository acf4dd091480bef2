package systemd

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// remembering is the real systemctl, working on the files alone, except that show tells what the files
// were when they were remembered.
const remembering = `export SYSTEMD_OFFLINE=1
case $1 in
remember)
	file=$(/bin/systemctl is-enabled shop) load=loaded
	[ "$file" != masked ] || load=masked
	printf '%s\n' Id=shop.service Names=shop.service LoadState=$load ActiveState=inactive SubState=dead UnitFileState=$file NeedDaemonReload=no >"$ROOT/cache" ;;
show) cat "$ROOT/cache" ;;
*) exec /bin/systemctl "$@" ;;
esac`

func TestLinksCountThatSystemdHasNotNoticed(t *testing.T) {
	const link, mask = "mkdir -p a.target.wants && ln -s ../shop.service a.target.wants", "ln -sf /dev/null shop.service"
	for name, c := range map[string]struct {
		before, after sh.Script
		unit          Unit
		want          string // the field that differs
	}{
		"link removed":          {link, "rm -r a.target.wants", Unit{Boot: Enabled}, "boot"},
		"link added":            {":", link, Unit{Boot: Disabled}, "boot"},
		"link added as wanted":  {":", link, Unit{Boot: Enabled}, ""},
		"mask removed":          {mask, "rm shop.service", Unit{Mask: Masked}, "mask"},
		"mask added":            {":", mask, Unit{Mask: Unmasked}, "mask"},
		"mask that still holds": {mask, ":", Unit{Mask: Masked}, ""},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": remembering})
		taskstest.Files(map[string]string{"/system/shop.service": "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=a.target\n"})(t, h.Root)
		h.Mount(`mount --bind "$ROOT/system" ` + directory)
		if err := h.Run("cd " + directory + " && " + c.before + " && systemctl remember && " + c.after).Err(); err != nil {
			t.Fatal(err)
		}
		u := c.unit
		u.Name, u.pacemaker = "shop", h.Root+"/none"
		change, err := h.Plan(u)
		got := ""
		for _, s := range change.Steps {
			got += s.Field
		}
		if err != nil || got != c.want {
			t.Errorf("%s: the plan is %q, %v; want %q", name, got, err, c.want)
		}
		q := u.Question()
		shared := h.Run("query() {\n" + q.Query + "\n}\nanswer() {\n" + q.Answer + "\n}\nquery shop.service && answer 1").Stdout
		if alone := h.Run(u.Probe()).Stdout; shared != alone {
			t.Errorf("%s: the answer is\n%s\nand the probe prints\n%s", name, shared, alone)
		}
	}
}
