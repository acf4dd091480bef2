package playbook_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// smallDisk is a lab whose host a has its state in /mnt/state. Its /mnt, /run, /tmp and /dev/shm are small
// and private; the lab's directory is at the usual place.
type smallDisk struct {
	*lab
	enter []string
}

// diskFaults are pairs of commands that make /mnt unwritable, and repair it.
var diskFaults = map[string]struct{ cause, repair string }{
	"full":      {"cat /dev/zero >/mnt/big 2>/dev/null; true", "rm /mnt/big"},
	"no inodes": {"i=0; while true 2>/dev/null >/mnt/f$i; do i=$((i+1)); done", "rm /mnt/f*"},
	"read-only": {"mount -o remount,ro /mnt", "mount -o remount,rw /mnt"},
}

func newSmallDisk(t *testing.T) smallDisk {
	testenv.NeedRoot(t)
	l := newLab(t, "a")
	holder := exec.Command("unshare", "-m", "sh", "-ec", `cd "$0"
for dir in /mnt /run /tmp /dev/shm; do mount -n -t tmpfs -o size=256k,nr_inodes=64 none $dir; done
mkdir -p "$0"; mount -n -c --bind . "$0"; echo ready; read -r line`, l.dir)
	in, _ := holder.StdinPipe()
	out, _ := holder.StdoutPipe()
	if err := holder.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = in.Close(); _ = holder.Wait() })
	if _, err := out.Read(make([]byte, 16)); err != nil {
		t.Fatalf("cannot mount the disks: %v", err)
	}
	d := smallDisk{l, []string{"nsenter", "-m", "-t", fmt.Sprint(holder.Process.Pid)}}
	l.write("hosts", fmt.Sprintf("a ansible_connection=local dir=%s/a hrun_state=/mnt/state\n", l.dir))
	l.load()
	l.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string { return d.enter })}
	return d
}

// useShell makes a program the host's sh.
func (d smallDisk) useShell(name string) {
	testenv.NeedPrograms(d, name)
	d.sh(fmt.Sprintf(`mkdir %[1]s/bin && ln -s "$(command -v %[2]s)" %[1]s/bin/sh`, d.dir, name))
	prefix := slices.Concat(d.enter, []string{"env", "PATH=" + d.dir + "/bin:" + os.Getenv("PATH")})
	d.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string { return prefix })}
}

func (d smallDisk) sh(script string) string {
	d.Helper()
	out, err := exec.Command(d.enter[0], append(d.enter[1:], "sh", "-c", script)...).CombinedOutput()
	if err != nil {
		d.Fatalf("%s: %v: %s", script, err, out)
	}
	return strings.Join(strings.Fields(string(out)), " ")
}

func (d smallDisk) expectWarning(text string) {
	d.Helper()
	for _, e := range d.events {
		if e.Kind == report.Warning && e.WarningName == "unwritable-state" && strings.Contains(e.Warning, text) {
			return
		}
	}
	d.Errorf("no warning has %q", text)
}

const noteHandler = "\nhandlers: [{name: note, shell: 'test ! -e {{ dir }}/broken && echo handled >>{{ dir }}/log'}]"

func TestUnwritableStateLosesNoHandler(t *testing.T) {
	t.Parallel()
	for name, fault := range diskFaults {
		t.Run(name, func(t *testing.T) {
			d := newSmallDisk(t)
			d.useShell(map[string]string{"full": "busybox", "no inodes": "bash", "read-only": "dash"}[name])
			idle := "\ntasks: [{command: 'true'}]" + noteHandler
			d.sh(fault.cause)
			d.write("a/broken", "")
			d.fails("note", d.play("\ntasks: [{shell: '"+fault.repair+"', notify: note}]"+noteHandler))
			d.expectWarning("kept in /run/.hrun")
			d.check(d.play(idle))
			if !strings.Contains(d.results(), "note=") {
				t.Errorf("a check misses the pending handler: %s", d.results())
			}

			d.fails("note", d.play(idle))
			d.expect(d.sh("ls -A /run | grep hrun; ls /mnt/state/owed | wc -l"), "1")

			d.sh(fault.cause + "; rm " + d.dir + "/a/broken")
			d.apply(d.play(idle))
			d.apply(d.play(idle))
			d.sh(fault.repair)
			d.apply(d.play(idle))
			d.expect(d.read("a/log"), "handled")
			d.expect(d.sh("ls -A /run | grep hrun; ls /mnt/state/owed | wc -l"), "0")
		})
	}
}

func TestDiskThatFillsUpDuringTheRun(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"full", "no inodes"} { // the open lock keeps it from becoming read-only
		fault := diskFaults[name]
		t.Run(name, func(t *testing.T) {
			d := newSmallDisk(t)
			d.apply(d.play("\ntasks:\n- shell: '" + fault.cause + "'\n- {shell: 'echo work >>{{ dir }}/log', notify: note}" + noteHandler))
			d.expect(d.read("a/log"), "work handled")
			d.expectWarning("No space left on device")
		})
		t.Run(name+" in a recipe", func(t *testing.T) {
			d := newSmallDisk(t)
			d.apply(recipe(func(p *recipes.Play) error {
				return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
					note := h.Handler("note", scripted{"echo handled >>" + sh.Word(d.dir+"/a/log")})
					h.Do(command.Run{Name: "fill", Script: sh.Script(fault.cause)})
					h.Task(file.Content{Path: d.dir + "/a/conf", Body: "new"}).Notify(note)
					return nil
				}))
			}))
			d.expect(d.read("a/conf")+" "+d.read("a/log"), "new handled")
		})
	}
}

func TestPlayRunsIfNothingCanBeWritten(t *testing.T) {
	d := newSmallDisk(t)
	d.sh("for dir in /mnt /run /tmp /dev/shm; do mount -n -o remount,ro $dir; done")
	d.apply(d.play("\ntasks: [{raw: 'echo work >>{{ dir }}/log', notify: note}]" + noteHandler))
	d.expect(d.read("a/log"), "work handled")
	d.expectWarning("pending handlers are not recorded")
}

// The second run starts from a task of the first, and so while that holds the lock.
func TestUnwritableStateKeepsASecondRunOut(t *testing.T) {
	t.Parallel()
	fault := diskFaults["no inodes"]
	for name, c := range map[string]struct{ before, during string }{
		"throughout":       {fault.cause, "true"},
		"until the second": {fault.cause, fault.repair},
		"since the first":  {"true", fault.cause},
	} {
		t.Run(name, func(t *testing.T) {
			d := newSmallDisk(t)
			d.sh(c.before + "; mkfifo " + d.dir + "/begun " + d.dir + "/over")
			second := make(chan error, 1)
			rival := runner.New(d.inv, runner.Options{Dialers: d.options.Dialers})
			site := playbook.Playbook{Files: []string{d.write("rival.yml", "- {hosts: all, gather_facts: false, tasks: [{shell: 'echo rival >>{{ dir }}/log'}]}")}}
			go func() {
				_, _ = os.ReadFile(filepath.Join(d.dir, "begun"))
				_, err := rival.Apply(t.Context(), site)
				second <- err
				_ = os.WriteFile(filepath.Join(d.dir, "over"), nil, 0)
			}()
			d.apply(d.play("\ntasks: [{shell: '" + c.during + "; true >{{ dir }}/../begun; cat {{ dir }}/../over'}]"))
			if err := <-second; err == nil || !strings.Contains(err.Error(), "another run holds the lock") {
				t.Errorf("the second run: %v", err)
			}
			d.expect(d.read("a/log"), "")
		})
	}
}

func TestRunIsNotLockedOutByItsOwnDelegatedTask(t *testing.T) {
	l := newLab(t)
	l.write("hosts", fmt.Sprintf("web[1:2] ansible_host=127.0.0.1 ansible_port=1 hrun_state=%s/state\n", l.dir))
	l.load()
	l.apply(l.play(`
tasks:
- {shell: 'echo one >>` + l.dir + `/log', delegate_to: localhost}
- {shell: 'echo two >>` + l.dir + `/log', connection: local}
- {shell: 'echo three >>` + l.dir + `/log', delegate_to: localhost}`))
	l.expect(l.read("log"), "one one two two three three")
}
