package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// index copies the plug-ins to /index, unless /obstacle says otherwise. "kill" ends, once, all processes from
// its own up to the shell of the test's script.
const index = `#!/bin/sh
case $(cat /obstacle 2>/dev/null) in
fail) echo the index is full; exit 1 ;;
kill)
	rm /obstacle
	pid=$$ all=
	while [ /proc/$pid/root -ef / ]; do all="$pid $all"; read -r _ _ _ pid _ </proc/$pid/stat; done
	kill -KILL $all ;;
esac
cat /plugs/* >/index 2>/dev/null || :
`

// indexed is a host with a state directory, on which the package plug triggers the package index.
func indexed(t *testing.T, kind string) *taskstest.Host {
	t.Helper()
	h := debian(t, kind)
	h.Shell.Env = append(h.Shell.Env, "hrun_state=/var/lib/hrun")
	debiantest.Publish(t, h,
		debiantest.Package{Name: "index", Version: "1", Scripts: map[string]string{"triggers": "interest-noawait /plugs\n", "postinst": index}},
		debiantest.Package{Name: "plug", Version: "1", Files: map[string]string{"plugs/plug": "one"}},
		debiantest.Package{Name: "plug", Version: "2", Files: map[string]string{"plugs/plug": "two"}},
	)
	bring(t, h, Set{Names: []string{"index", "cc"}})
	return h
}

func stopAt(t *testing.T, h *taskstest.Host, obstacle string, task tasks.Task) {
	t.Helper()
	debiantest.Write(t, h, "obstacle", obstacle)
	_, r := h.Apply(task)
	if r.Status == 0 {
		t.Fatalf("%s has not stopped:\n%s", task, r.Stderr)
	}
}

func wantDifferences(t *testing.T, h *taskstest.Host, task tasks.Task, want string) {
	t.Helper()
	c, err := h.Plan(task)
	if got := taskstest.Differences(c); err != nil || got != want {
		t.Fatalf("%s: got %q, %v, want %q", task, got, err, want)
	}
}

func wantOutput(t *testing.T, h *taskstest.Host, script sh.Script, want string) {
	t.Helper()
	r := h.Run(script)
	if r.Status != 0 || r.Stdout != want {
		t.Fatalf("%s: got %+v, want %q", script, r, want)
	}
}

func plug() Set { return Set{Names: []string{"plug"}} }

const indexIsLeft = "earlier transaction: index half-configured -> finished\n"

func TestInterruptedTriggersAreFinished(t *testing.T) {
	for name, c := range map[string]struct {
		task         tasks.Task
		before       []string
		shell, index string
	}{
		"install": {plug(), nil, "busybox", "two"},
		"purge":   {Set{Absent: []string{"plug"}, Purge: true}, []string{"plug"}, "dash", ""},
		"sources": {Upgraded{Sources: []string{"plug"}}, []string{"plug=1"}, "dash", "two"},
	} {
		t.Run(name, func(t *testing.T) {
			h := indexed(t, c.shell)
			if c.before != nil {
				bring(t, h, Set{Names: c.before})
			}
			stopAt(t, h, "kill", c.task)
			wantDifferences(t, h, c.task, indexIsLeft)
			bring(t, h, c.task)
			wantOutput(t, h, "cat /index; ls /var/lib/hrun", c.index)
		})
	}
}

func TestAFullUpgradeSeesInterruptedTriggers(t *testing.T) {
	h := indexed(t, "dash")
	bring(t, h, Set{Names: []string{"plug=1"}})
	stopAt(t, h, "kill", Upgraded{})
	bring(t, h, Upgraded{})
	wantOutput(t, h, "cat /index", "two")
}

func TestAFailedTriggerConcernsOnlyItsOwnSet(t *testing.T) {
	h := indexed(t, "dash")
	other := Set{Names: []string{"cc"}}
	both, _ := other.Merge(plug())
	stopAt(t, h, "fail", both)
	wantDifferences(t, h, other, "")
	wantDifferences(t, h, both, indexIsLeft)

	got, isAnswered := h.Answer(other, other, plug())
	if !isAnswered || got != h.Probe(other) {
		t.Errorf("the answer for the other set is %q, %v", got, isAnswered)
	}
	got, isAnswered = h.Answer(plug(), other, plug())
	if isAnswered {
		t.Errorf("the answer %q hides the marker", got)
	}

	_, r := h.Apply(plug())
	if r.Status != 1 || !strings.Contains(r.Stderr, "the index is full") || !strings.Contains(r.Stderr, "index half-configured\nan earlier run left") {
		t.Errorf("status %d, %q", r.Status, r.Stderr)
	}
	bring(t, h, Set{Names: []string{"plug"}, Absent: []string{"index"}})
}

func TestWhatWasBrokenBeforeDoesNotCount(t *testing.T) {
	h := indexed(t, "dash")
	h.Run("apt-get -q -y install broken")
	stopAt(t, h, "", Set{Names: []string{"aa"}}) // apt-get fails for the broken one
	wantDifferences(t, h, Set{Names: []string{"aa"}}, "")

	stopAt(t, h, "kill", plug())
	wantDifferences(t, h, plug(), indexIsLeft)
	bring(t, h, plug())
	wantOutput(t, h, "cat /index; ls /var/lib/hrun", "two")
}

func TestTheMarkerGoesAfterARepairByHand(t *testing.T) {
	h := indexed(t, "dash")
	stopAt(t, h, "kill", plug())
	wantOutput(t, h, "dpkg --configure -a >&2", "")
	c := bring(t, h, plug())
	if c.Found != uncounted.Note {
		t.Errorf("%s counts as a change", taskstest.Differences(c))
	}
	h.Run("apt-get -q -y install broken")
	wantDifferences(t, h, plug(), "")
}

func TestARemovalNeedsNoRoomForMarkers(t *testing.T) {
	h := indexed(t, "dash")
	bring(t, squeezed(h, "-t", "tmpfs", "-o", "ro", "tmpfs", "/var/lib/hrun"), Set{Absent: []string{"cc"}})
}

func TestAFailedPackageDoesNotConcernAMergedSet(t *testing.T) {
	h := debian(t, "dash")
	h.Shell.Env = append(h.Shell.Env, "hrun_state=/var/lib/hrun")
	debiantest.Publish(t, h, debiantest.Package{Name: "daemon", Version: "1", Scripts: map[string]string{"postinst": "#!/bin/sh\nexit 1\n"}})
	sound := Set{Names: []string{"aa"}}
	both, _ := sound.Merge(Set{Names: []string{"daemon"}})
	if _, r := h.Apply(both); r.Status == 0 {
		t.Fatal("the daemon is installed")
	}
	c, err := h.Plan(sound)
	if err != nil || !c.Empty() {
		t.Errorf("%s%v", taskstest.Differences(c), err)
	}
	if got := h.Run("ls " + markers).Stdout; got != "daemon\n" {
		t.Errorf("the markers are %q", got)
	}
}
