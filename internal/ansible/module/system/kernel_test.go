package system

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/selinux"
)

// Containers can neither load modules nor enable SELinux, so these tests fake the tools.

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func holds(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s holds %q (%v), want %q", path, got, err, want)
	}
}

// converge applies a task, and checks that it has something to do only the first time.
func converge(t *testing.T, h *scratchtest.Host, task tasks.Task) {
	t.Helper()
	for _, due := range []bool{true, false} {
		c, err := task.Plan(h.Probe(task))
		if err != nil || c.Empty() == due {
			t.Fatalf("%s: planned %+v (%v), want a change: %t", task, c.Steps, err, due)
		}
		if err := h.Run(c.Script()).Err(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestModprobe(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"modprobe": `case $* in
*nosuch) exit 1 ;;
'-r blacklisted') exit 1 ;;
*blacklisted) ;;
'-n -v replaced') echo 'install /bin/true ' ;;
'-n -v scripted') echo 'install /bin/true && /opt/load ' ;;
--show-depends*) echo insmod /lib/fake.ko ;;
'-n -v '*) [ -e "$HOME/loaded" ] || echo insmod /lib/fake.ko ;;
'-r '*) rm "$HOME/loaded" ;;
*) echo "$#: $*" >"$HOME/loaded" ;;
esac`})
	load := scratchtest.Args{"name": "hrun-fake", "params": `a=1 b="x y"`}
	h.Expect("modprobe", load, module.Result{"changed": true, "state": "present"})
	holds(t, h.Root+"/loaded", "3: hrun-fake a=1 b=x y\n")
	h.Expect("modprobe", load, module.Result{"changed": false})
	h.Expect("modprobe", scratchtest.Args{"name": "hrun-fake", "state": "absent"}, module.Result{"changed": true})
	h.Expect("modprobe", scratchtest.Args{"name": "nosuch", "state": "absent"}, module.Result{"changed": false})
	h.Expect("modprobe", scratchtest.Args{"name": "nosuch"}, module.Result{"failed": true})
	for _, name := range []string{"blacklisted", "replaced"} {
		h.Expect("modprobe", scratchtest.Args{"name": name, "state": "absent"}, module.Result{"changed": false})
		h.Expect("modprobe", scratchtest.Args{"name": name}, module.Result{"changed": false})
	}
	h.Expect("modprobe", scratchtest.Args{"name": "scripted"}, module.Result{"changed": true})
}

func TestModuleAtBoot(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	write(t, h.Root+"/etc/modprobe.d/old.conf", "options dummy a=0\noptions other a=0\n")
	converge(t, h, atBoot{Name: "dummy", Params: []string{"a=1", "b=2"}, root: h.Root})
	holds(t, h.Root+"/etc/modules-load.d/dummy.conf", "dummy\n")
	holds(t, h.Root+"/etc/modprobe.d/old.conf", "#options dummy a=0\noptions other a=0\n")
	holds(t, h.Root+"/etc/modprobe.d/dummy.conf", "options dummy a=1\noptions dummy b=2\n")
	converge(t, h, atBoot{Name: "dummy", Params: []string{"a=3"}, root: h.Root})
	holds(t, h.Root+"/etc/modprobe.d/dummy.conf", "options dummy a=3\n")
	converge(t, h, atBoot{Name: "dummy", Absent: true, root: h.Root})
	holds(t, h.Root+"/etc/modules-load.d/dummy.conf", "#dummy\n")
	holds(t, h.Root+"/etc/modprobe.d/dummy.conf", "#options dummy a=3\n")
}

func TestModuleAtBootFollowsLinks(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	write(t, h.Root+"/etc/modules", "dummy\nother\n")
	write(t, h.Root+"/etc/modules-load.d/empty.conf", "")
	if err := os.Symlink("../modules", h.Root+"/etc/modules-load.d/modules.conf"); err != nil {
		t.Fatal(err)
	}
	converge(t, h, atBoot{Name: "dummy", Absent: true, root: h.Root})
	holds(t, h.Root+"/etc/modules", "#dummy\nother\n")
}

func TestSELinuxMode(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"setenforce": `printf %s "$1" >"$HOME/sys/fs/selinux/enforce"`})
	config, enforce := h.Root+"/etc/selinux/config", h.Root+"/sys/fs/selinux/enforce"
	write(t, config, "# SELINUX= is the mode\nSELINUX=permissive\n")
	write(t, enforce, "0")
	m := mode{State: "enforcing", Policy: "mls", File: config, root: h.Root}
	if _, err := m.Plan(h.Probe(m)); err == nil || !strings.Contains(err.Error(), "mls is not installed") {
		t.Errorf("a missing policy gives %v", err)
	}
	write(t, h.Root+"/etc/selinux/mls/policy/policy.33", "")
	converge(t, h, m)
	holds(t, enforce, "1")
	converge(t, h, mode{State: "disabled", File: config, root: h.Root})
	holds(t, enforce, "0")
	holds(t, config, "# SELINUX= is the mode\nSELINUX=disabled\nSELINUXTYPE=mls\n")
}

func TestBooleanIsPersistentOnRequest(t *testing.T) {
	for persistent, want := range map[bool]int{false: 1, true: 2} {
		c, err := boolean{Boolean: selinux.Boolean{Name: "b", On: true}, Persistent: persistent}.Plan("enabled\nnow 0\nboot 0\n")
		if err != nil || len(c.Steps) != want {
			t.Errorf("persistent %t: planned %+v (%v), want %d steps", persistent, c.Steps, err, want)
		}
	}
}

func TestUnreadableIsNotAbsent(t *testing.T) {
	h := scratchtest.New(t, "dash", nil, map[string]string{"cat": "exit 1", "grep": "exit 2"})
	for _, task := range []tasks.Task{mountPoint{Entry: fstabEntry{Point: h.Root}, State: "unmounted"}, atBoot{Name: "dummy", Absent: true, root: h.Root}} {
		if r := h.Run(task.Probe()); r.Status == 0 {
			t.Errorf("%s: the probe prints %q, want it to fail", task, r.Stdout)
		}
	}
}

func TestMountPointThatCannotBeResolved(t *testing.T) {
	h := scratchtest.New(t, "dash", nil, map[string]string{"readlink": "exit 1"})
	for point, want := range map[string]string{"/proc": "mounted\n", h.Root + "/a/b": "unmounted\n"} {
		if got := h.Probe(mountPoint{Entry: fstabEntry{Point: point}}); got != want {
			t.Errorf("%s is %q, want %q", point, got, want)
		}
	}
}
