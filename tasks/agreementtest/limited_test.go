package agreementtest

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/kernel"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/timezone"
	"github.com/hrun-dev/hrun/tasks/user"
)

// limit has a command run on the host before each script, as root there.
func limit(h *taskstest.Host, command string) {
	last := len(h.Shell.Argv) - 1
	h.Shell.Argv = slices.Insert(h.Shell.Argv, last, "sh", "-c", command+` && exec "$@"`, "sh")
}

// refuses checks that check refuses the tasks, for a reason that has this in it.
func refuses(t *testing.T, h *taskstest.Host, reason string, ts ...tasks.Task) {
	t.Helper()
	for i, o := range check(t, h, ts) {
		if o.refusal == nil || !strings.Contains(o.refusal.Error(), reason) {
			t.Errorf("%s: check plans %d steps, error %v, want %q", ts[i], len(o.change.Steps), o.refusal, reason)
		}
	}
}

func TestCheckKnowsWhatIsReadOnly(t *testing.T) {
	h := host(t, "dash")
	limit(h, "mount -o remount,bind,ro /")
	refuses(t, h, "is on a read-only file system",
		cron.Job{Name: "a", Schedule: "@daily", Command: "true"},
		hostname.Name{Name: "a"},
		hosts.Entry{Address: netip.MustParseAddr("192.0.2.1"), Names: []string{"a"}},
		kernel.Blacklist{Module: "none"},
		kernel.Module{Name: "loaded"},
		kernel.Options{Module: "a", Values: []string{"a=1"}},
		systemd.DefaultTarget("multi-user.target"),
		systemd.DropIn{Unit: "own.service", Name: "a", Body: "[Service]\n"},
		systemd.Unit{Name: "own", Boot: systemd.Enabled},
		systemd.Unit{Name: "none", Mask: systemd.Masked},
		systemd.UnitFile{Name: "new.service", Body: "[Service]\n", Unverified: true},
		timezone.Zone{Name: "Etc/UTC"},
		user.Group{Name: "new"},
		user.User{Name: "new"},
		user.User{Name: "anna", Absent: true},
	)
}

func TestCheckKnowsWhichProgramsAreMissing(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/nft")
	h := host(t, "dash")
	limit(h, "for p in useradd nft; do mount --bind /dev/null /usr/sbin/$p || exit; done")
	refuses(t, h, "no useradd(8)", user.Group{Name: "new"}, user.Group{Name: "web", Absent: true}, user.User{Name: "new"})
	refuses(t, h, "no nft(8)", nftables.Table{Name: "a"})
	refuses(t, h, "modprobe(8) is not installed", kernel.Module{Name: "loaded", Absent: true}) // nor is it on this machine
}
