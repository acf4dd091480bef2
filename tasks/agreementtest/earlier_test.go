package agreementtest

import (
	"net/netip"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

// An earlier task may create what a task needs. Until then, Plan or a preview fails, and check waits
// if a change is planned. Afterwards the task succeeds.
func TestEarlierTasksBringWhatIsMissing(t *testing.T) {
	var first, then []tasks.Task
	for _, c := range []struct{ earlier, task tasks.Task }{
		{user.Group{Name: "app", GID: 2000}, user.User{Name: "app", UID: 2000, Group: "2000", Home: "/srv"}},
		{file.Directory{Path: "/srv/app"}, file.Content{Path: "/srv/app/a"}},
		{user.User{Name: "late"}, file.Content{Path: "/srv/late", Owner: "late:late"}},
		{user.User{Name: "later"}, file.Directory{Path: "/srv/later", Owner: "later:later"}},
		{user.User{Name: "app2"}, archive.Extracted{Source: "/srv/a.tar", Into: "/srv/unpacked", Owner: "app2:app2"}},
		{user.User{Name: "latest", Home: "/srv/latest", CreateHome: true}, command.Command{Name: "a", User: "latest", Script: "touch ~/a", Creates: "/srv/latest/a"}},
		{user.User{Name: "anna", Absent: true}, user.Group{Name: "ops", Absent: true}},
		{systemd.UnitFile{Name: "late.target", Body: "[Unit]\n", Unverified: true}, systemd.DefaultTarget("late.target")},
		{command.Command{Name: "up", Script: "ip link set lo up", Unless: "ip link show lo | grep -q ,UP"}, network.Route{To: netip.MustParsePrefix("198.51.100.0/24"), Device: "lo"}},
	} {
		first, then = append(first, c.earlier), append(then, c.task)
	}
	h := host(t, "dash")
	for i, o := range check(t, h, then) {
		if o.refusal == nil {
			t.Errorf("%s before %s: %+v", then[i], first[i], o.change)
		}
	}
	for _, all := range [][]tasks.Task{first, then} {
		scripts := make([]sh.Script, len(all))
		for i, o := range check(t, h, all) {
			scripts[i] = o.change.Script()
			if o.refusal != nil {
				t.Errorf("%s: %v", all[i], o.refusal)
			}
		}
		for i, r := range run(t, h, scripts) {
			if r.Err() != nil {
				t.Errorf("%s: %v", all[i], r.Err())
			}
		}
		for i, o := range check(t, h, all) {
			if o.refusal != nil || !o.change.Empty() {
				t.Errorf("%s is done, and there is still %+v, %v", all[i], o.change, o.refusal)
			}
		}
	}
}
