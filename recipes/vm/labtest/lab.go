package labtest

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
)

// Lab holds the machines of an example, created with the hrun command. It has
// its own name, port and directory, so it does not interfere with other labs.
type Lab struct {
	Name      string // of the lab
	Dir       string // where the inventory, its secrets and the command are
	Inventory string // path; a test may change the file between two runs
	Port      string // of this machine, that leads to the machine busybox

	command string
}

// Prepare is like [Describe], with the name and the port of a [Slot]. In the example, the
// lab is called hapx, vrrp or upstream, and port 22022, 22023 or 22024 leads to the
// machine busybox.
func Prepare(t testing.TB, example string, edits ...string) *Lab {
	t.Helper()
	slot, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(slot.Release)
	return Describe(t, example, slot.Name, slot.Port, edits...)
}

// Start is like [Prepare], and makes the machines.
func Start(t testing.TB, example string, edits ...string) *Lab {
	t.Helper()
	l := Prepare(t, example, edits...)
	l.Apply(t, "vm")
	return l
}

// New is like [Describe], and creates the machines.
func New(t testing.TB, example, name, port string, edits ...string) *Lab {
	t.Helper()
	l := Describe(t, example, name, port, edits...)
	l.Apply(t, "vm")
	return l
}

// Describe writes the example's inventory with edits, given as pairs of old and
// new text. It removes machines left by a killed test, and removes the lab when
// the test ends. If HRUN_KEEP_LAB is set, the lab is kept until another test
// uses its name.
func Describe(t testing.TB, example, name, port string, edits ...string) *Lab {
	t.Helper()
	text, err := os.ReadFile(example)
	if err != nil {
		t.Fatal(err)
	}
	l := &Lab{Name: name, Dir: t.TempDir(), Port: port}
	if os.Getenv("HRUN_KEEP_LAB") != "" {
		l.Dir, err = os.MkdirTemp("", "hrun-lab-")
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("the lab is left in %s", l.Dir)
	}
	l.Inventory, l.command = l.Beside("lab.yaml"), Binary(t)
	l.write(t, string(text), l.own())
	l.Edit(t, edits...)
	l.Apply(t, "vm/down", "--yes")
	t.Cleanup(func() {
		if os.Getenv("HRUN_KEEP_LAB") == "" {
			l.Apply(t, "vm/down", "--yes")
		}
	})
	return l
}

// Existing returns a lab that the caller creates and removes; command is the
// path of hrun.
func Existing(name, inventory, port, command string) *Lab {
	return &Lab{Name: name, Dir: filepath.Dir(inventory), Inventory: inventory, Port: port, command: command}
}

// own returns the edits that make the example's inventory unique to this lab.
func (l *Lab) own() []string {
	return []string{
		"lab: hapx", "lab: " + l.Name, "lab: vrrp", "lab: " + l.Name, "22022", l.Port, "22023", l.Port,
		"lab: upstream", "lab: " + l.Name, "22024", l.Port, "known_hosts-upstream", "known_hosts",
		"known_hosts-vrrp", "known_hosts",
		// So as not to wait for other labs, whose runs hold the lock of this machine.
		"ansible_connection: local", "ansible_connection: local\n          hrun_state: " + l.Beside("state"),
	}
}

// Edit applies pairs of old and new text to the inventory. Each old text must
// occur.
func (l *Lab) Edit(t testing.TB, edits ...string) {
	t.Helper()
	text, err := os.ReadFile(l.Inventory)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(edits); i += 2 {
		if !strings.Contains(string(text), edits[i]) {
			t.Fatalf("the inventory has no %q", edits[i])
		}
	}
	l.write(t, string(text), edits)
}

func (l *Lab) write(t testing.TB, text string, edits []string) {
	t.Helper()
	for i := 0; i < len(edits); i += 2 {
		text = strings.ReplaceAll(text, edits[i], edits[i+1])
	}
	if err := os.WriteFile(l.Inventory, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Beside returns the path of a file in the directory of the inventory.
func (l *Lab) Beside(name string) string { return filepath.Join(l.Dir, name) }

// Host returns a host of the inventory as it is now.
func (l *Lab) Host(t testing.TB, name string) inventory.Host {
	t.Helper()
	inv, err := inventory.Load(l.Inventory)
	if err != nil {
		t.Fatal(err)
	}
	h, ok := inv.Host(name)
	if !ok {
		t.Fatalf("the inventory has no host %s", name)
	}
	return h
}

// Command returns the command hrun with arguments and the lab's inventory, not
// started, for tests that interrupt it.
func (l *Lab) Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, l.command, append(args, "-i", l.Inventory)...)
	cmd.Dir = l.Dir
	cmd.Env = append(cmd.Environ(), "HRUN_HISTORY=off")
	return cmd
}

// patience is the timeout of a run. It allows for building the image on a busy
// machine.
const patience = 30 * time.Minute

// Run runs the command, and returns what it printed and its exit code.
func (l *Lab) Run(t testing.TB, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	// The context of a test has ended when its lab is removed.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience)
	defer cancel()
	began := time.Now()
	cmd := l.Command(ctx, args...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	code = cmd.ProcessState.ExitCode()
	t.Logf("hrun %s: exit %d after %v", strings.Join(args, " "), code, time.Since(began).Round(time.Millisecond))
	return out.String(), errs.String(), code
}

// Apply applies recipes with further arguments, which must succeed, and returns
// what was printed.
func (l *Lab) Apply(t testing.TB, args ...string) string {
	t.Helper()
	out, errs, code := l.Run(t, append([]string{"apply"}, args...)...)
	if code != 0 {
		t.Fatalf("apply %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
	}
	return out + errs
}
