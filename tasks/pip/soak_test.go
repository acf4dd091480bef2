//go:build soak

package pip

import (
	"archive/zip"
	"bytes"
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
		info + "METADATA": {Data: []byte("Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n" + more)},
		info + "WHEEL":    {Data: []byte("Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")},
		info + "RECORD":   {Data: []byte(info + "METADATA,,\n" + info + "WHEEL,,\n" + info + "RECORD,,\n" + name + ".py,,\n")},
		name + ".py":      {},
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

// Each script leaves what a killed pip does.
func TestSoakInterruptedInstallation(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	wheel(t, h.Root, "app", "1.0", "Requires-Dist: lib; python_version >= '3'\n")
	wheel(t, h.Root, "lib", "1.0", "")
	p := Packages{
		Names: []string{"app"}, Python: "/usr/bin/python3",
		Virtualenv: h.Root + "/venv", Options: []string{"--no-index", "--no-cache-dir", "--find-links", h.Root},
	}
	site := "set +f; cd " + sh.Word(p.Virtualenv) + "/lib/*/site-packages && "
	for _, interrupt := range []sh.Script{
		"",
		"rm app-*/INSTALLER app.py",
		"rm lib-*/INSTALLER lib.py",
		"rm -r app* lib-*/INSTALLER lib.py",
		"rm app.py && mv app-1.0.dist-info '~pp-1.0.dist-info'",
		"rm -r app* pip-*/INSTALLER pip/_vendor",
	} {
		if interrupt != "" {
			if err := h.Run(site + interrupt).Err(); err != nil {
				t.Fatal(err)
			}
		}
		if _, r := h.Apply(p); r.Err() != nil {
			t.Fatalf("after %q: %v", interrupt, r.Err())
		}
		if left, err := h.Plan(p); err != nil || !left.Empty() {
			t.Errorf("after %q, it still differs: %s%v", interrupt, taskstest.Differences(left), err)
		}
		if err := h.Run("cd / && " + sh.Cmd(p.python(), "-c", "import app, lib")).Err(); err != nil {
			t.Errorf("after %q: %v", interrupt, err)
		}
	}
}
