//go:build soak

package pip

import (
	"archive/zip"
	"bytes"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func wheel(t *testing.T, dir, name, version, more string) {
	info := name + "-" + version + ".dist-info/"
	var content bytes.Buffer
	w := zip.NewWriter(&content)
	if w.AddFS(fstest.MapFS{
		info + "METADATA":         {Data: []byte("Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n" + more)},
		info + "WHEEL":            {Data: []byte("Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")},
		info + "RECORD":           {Data: []byte(info + "METADATA,,\n" + info + "WHEEL,,\n" + info + "entry_points.txt,,\n" + info + "RECORD,,\n" + name + ".py,,\n")},
		info + "entry_points.txt": {Data: []byte("[console_scripts]\n" + name + " = " + name + ":main\n")},
		name + ".py":              {},
	}) != nil || w.Close() != nil {
		t.Fatal("cannot build a wheel")
	}
	taskstest.Files(map[string]string{"/" + name + "-" + version + "-py3-none-any.whl": content.String()})(t, dir)
}

func TestSoakRealPip(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	wheel(t, h.Root, "app", "1.0", "Requires-Dist: lib\n")
	wheel(t, h.Root, "app", "2.0", "Requires-Dist: lib\n")
	wheel(t, h.Root, "lib", "1.0", "")
	for _, step := range []struct{ name, absent, want string }{
		{"app<2", "", "app==1.0 lib==1.0"},
		{"", "lib", "app==1.0"},
		{"app", "", "app==1.0 lib==1.0"},
		{"app>=2", "", "app==2.0 lib==1.0"},
	} {
		p := Packages{
			Names: strings.Fields(step.name), Absent: strings.Fields(step.absent), Python: "/usr/bin/python3",
			Virtualenv: h.Root + "/venv", Options: []string{"--no-index", "--no-cache-dir", "--find-links", h.Root},
		}
		if _, r := h.Apply(p); r.Err() != nil {
			t.Fatalf("%s: %v", p, r.Err())
		}
		if left, err := h.Plan(p); err != nil || !left.Empty() {
			t.Errorf("%s still differs: %s%v", p, taskstest.Differences(left), err)
		}
		if got := strings.Join(strings.Fields(h.Run(sh.Cmd(p.python(), "-m", "pip", "freeze")).Stdout), " "); got != step.want {
			t.Errorf("%s leaves %q, want %q", p, got, step.want)
		}
	}
}

// killPip is a module that kills pip once it is about to open, rename or remove a file whose name has some text.
// For the package "full", the disk is full instead.
const killPip = `import os, signal, sys
def hook(event, args):
    if event in ("open", "os.rename", "os.remove") and os.environ["KILL_AT"] in event + " " + str(args[0]):
        if "/full.py" in str(args[0]):
            raise OSError(28, "No space left on device")
        os.kill(os.getpid(), signal.SIGKILL)
if os.environ.get("KILL_AT"):
    sys.addaudithook(hook)
`

func TestSoakInterruptedPip(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	wheel(t, h.Root, "app", "1.0", "Requires-Dist: lib; python_version >= '3'\n")
	wheel(t, h.Root, "lib", "1.0", "")
	wheel(t, h.Root, "lib", "2.0", "")
	wheel(t, h.Root, "full", "1.0", "")
	taskstest.Files(map[string]string{"/hook/sitecustomize.py": killPip})(t, h.Root)
	env := append(h.Shell.Env, "PYTHONPATH="+h.Root+"/hook")
	task := func(text string) Packages {
		p := Packages{Python: "/usr/bin/python3", Virtualenv: h.Root + "/venv", Options: []string{"--no-index", "--no-cache-dir", "--find-links", h.Root}}
		if name, isAbsent := strings.CutPrefix(text, "-"); isAbsent {
			p.Absent = strings.Fields(name)
		} else {
			p.Names = []string{text}
		}
		return p
	}
	site := "set +f; cd " + sh.Word(h.Root) + "/venv/lib/*/site-packages && "
	for _, c := range []struct{ killed, at, then, want string }{
		{"lib==1.0", "venv/bin/activate", "lib==1.0", "lib-1.0.dist-info/INSTALLER lib.py"},
		{"-lib", "site-packages/lib.py", "lib==1.0", "lib-1.0.dist-info/INSTALLER lib.py"},
		{"-lib", "site-packages/lib.py", "-lib", ""},
		{"app", "lib-2.0.dist-info/RECORD", "app", "app-1.0.dist-info/INSTALLER app.py lib-2.0.dist-info/INSTALLER lib.py"},
		{"lib==1.0", "lib-1.0.dist-info/WHEEL", "lib==2.0", "app-1.0.dist-info/INSTALLER app.py lib-2.0.dist-info/INSTALLER lib.py"},
		{"lib==1.0", "site-packages/__pycache__/lib", "app", "app-1.0.dist-info/INSTALLER app.py lib-2.0.dist-info/INSTALLER lib.py"},
		{"lib==1.0", "site-packages/__pycache__/lib", "-app lib", ""},
		{"full", "site-packages/full.py", "full", "full-1.0.dist-info/INSTALLER full.py"},
	} {
		h.Shell.Env = append(slices.Clip(env), "KILL_AT="+c.at)
		if _, r := h.Apply(task(c.killed)); r.Status == 0 {
			t.Fatalf("%+v: not killed: %+v", c, r)
		}
		h.Shell.Env = env
		p := task(c.then)
		if _, r := h.Apply(p); r.Err() != nil {
			t.Fatalf("%+v: %v", c, r.Err())
		}
		if left, err := h.Plan(p); err != nil || !left.Empty() {
			t.Errorf("%+v still differs: %s%v", c, taskstest.Differences(left), err)
		}
		if h.Run(site+"test -e ../../../bin/activate && ! test -e "+p.marker()).Err() != nil {
			t.Errorf("%+v leaves the marker, or half an environment", c)
		}
		got := h.Run(site + "ls -d [afl]*.py [afl]*-info/INSTALLER").Stdout
		if strings.Join(strings.Fields(got), " ") != c.want {
			t.Errorf("%+v leaves %q", c, got)
		}
	}
}

func TestSoakInterruptedPipOfAUser(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	wheel(t, h.Root, "lib", "1.0", "")
	taskstest.Files(map[string]string{"/hook/sitecustomize.py": killPip})(t, h.Root)
	env := append(h.Shell.Env, "PYTHONPATH="+h.Root+"/hook", "PYTHONUSERBASE="+h.Root+"/user", "hrun_state="+h.Root+"/state")
	p := Packages{
		Names: []string{"lib"}, Python: "/usr/bin/python3",
		Options: []string{"--user", "--break-system-packages", "--no-index", "--no-cache-dir", "--find-links", h.Root},
	}
	h.Shell.Env = append(slices.Clip(env), "KILL_AT=site-packages/__pycache__/lib")
	if _, r := h.Apply(p); r.Status != 137 {
		t.Fatalf("not killed: %+v", r)
	}
	h.Shell.Env = env
	if _, r := h.Apply(p); r.Err() != nil {
		t.Fatal(r.Err())
	}
	if h.Run(`test -e "$ROOT/user/bin/lib" && ! test -e `+p.marker()).Err() != nil {
		t.Error("the script is missing, or the marker is left")
	}
}
