package link

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestUp(t *testing.T) {
	for nic, want := range map[string]string{
		"good":   "",
		"tunnel": "",
		"off":    "off is down on a | on a, run: ip link set off up",
		"cut":    "cut is down on a: it has no carrier | check the cable and the switch port of cut on a",
		"vlan":   "vlan is down on a, as is its parent off | on a, run: ip link set off up",
		"gone":   "gone is down on a: there is no such interface | restore the interface gone in the network configuration of a",
	} {
		for _, shell := range taskstest.Kinds() {
			t.Run(shell, func(t *testing.T) {
				h := taskstest.NewHost(t, shell, nil)
				taskstest.Files(map[string]string{
					"good/operstate": "up\n", "tunnel/operstate": "unknown\n",
					"off/operstate": "down\n", "off/flags": "0x1002\n",
					"cut/operstate": "down\n", "cut/flags": "0x1003\n",
					"vlan/operstate": "lowerlayerdown\n", "vlan/flags": "0x1003\n", "vlan/lower_off/flags": "0x1002\n",
				})(t, h.Root+"/")
				run := func(s sh.Script) taskstest.Result {
					return h.Run(sh.Script(strings.ReplaceAll(string(s), "/sys/class/net", h.Root)))
				}
				task, got := Up{Host: "a", NICs: []string{"good", nic}}, ""
				r := run(task.Probe())
				_, err := task.Plan(r.Stdout)
				if down, ok := errors.AsType[Error](err); ok {
					got = down.Error() + " | " + down.Hint()
				}
				if r.Err() != nil || got != want {
					t.Errorf("%s, %s: %+v gives %q, want %q", nic, shell, r, got, want)
				}
				if down := run(IsDown(nic)).Status == 0; down != (want != "" && nic != "gone") {
					t.Errorf("%s, %s: IsDown is %t", nic, shell, down)
				}
			})
		}
	}
}

func TestSomewhere(t *testing.T) {
	const main, extra = "link eth0 down eth0\n", "link eth1 down\n"
	for name, c := range map[string]struct {
		here             string
		other            recipes.Answer
		warning, refusal string
	}{
		"one node":         {main, recipes.Answer{}, "eth0 is down on a [link-down]", ""},
		"every node":       {main, recipes.Answer{Printed: main}, "", "eth0 is down on a"},
		"the other is off": {main, recipes.Answer{Err: errors.New("unreachable")}, "", "eth0 is down on a"},
		"additional VIP":   {extra, recipes.Answer{Printed: extra}, "eth1 is down on a: it has no carrier [link-down]", ""},
	} {
		made, _ := Somewhere("a", []string{"eth0", "eth1"}, nil).Make([]recipes.Answer{{Host: "a", Printed: c.here}, c.other})
		change, err := made.Task.Plan("")
		if change.Warning != c.warning || (err == nil) != (c.refusal == "") || err != nil && err.Error() != c.refusal {
			t.Errorf("%s: warning %q, error %v", name, change.Warning, err)
		}
	}
}

// Each word is the state of eth1 at one look, or "stopped" if it is down and pacemaker does
// not answer.
func TestWatcher(t *testing.T) {
	const up, down = "--name hrun-link-eth1 --update-both up --delay 4\n", "--name hrun-link-eth1 --update-both down --delay 4\n"
	const cleanup = "--cleanup --resource x --node a\n--cleanup --resource y --node a\n"
	for states, want := range map[string]string{
		"up up unknown":          up,
		"up down lowerlayerdown": up + down + down,
		"down up up":             down + up + cleanup,
		"up stopped down":        up + down,
	} {
		dir := t.TempDir()
		taskstest.Files(map[string]string{"eth0/operstate": "up\n", "eth1/operstate": ""})(t, dir+"/")
		fakes := `ip() { printf '%s\n' ` + states + `; }
next() { read -r state && echo "$state" >eth1/operstate; }
timeout() { shift; case $1,$* in crm_node,*) echo a ;; *link-eth0*) ;; *) shift; [ "$state" != stopped ] && echo "$*" >>calls ;; esac; }
`
		script := strings.NewReplacer("/sys/class/net", dir, "while :;", "while next;", "read -r -t 5", ":").Replace(watcher)
		cmd := exec.CommandContext(t.Context(), "bash", "-c", fakes+script, "hrun-links", "eth0=main", "eth1=x,y")
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if got, _ := os.ReadFile(filepath.Join(dir, "calls")); string(got) != want {
			t.Errorf("%s:\n%swant\n%s", states, got, want)
		}
	}
}
