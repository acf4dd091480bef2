package pip

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// TestProbe reads each format of metadata with the real Python.
func TestProbe(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	h := taskstest.NewHost(t, "dash", nil)
	taskstest.Files(map[string]string{
		"/toy_a-1.0.dist-info/METADATA": "Name: Toy_A\nVersion: 1.0\nRequires-Dist: toy-b\n\nVersion: 2\n",
		"/toy_b.egg-info/PKG-INFO":      "Name: toy-b\nVersion: 2.0\n",
		"/toy_b.egg-info/requires.txt":  "toy-c>=3\n\n[more]\ntoy-d\n",
		"/toy_c-3.egg-info":             "Name: toy-c\nVersion: 3\n",
		"/~oy_d-1.0.dist-info/METADATA": "Name: toy-d\nVersion: 1.0\n",
	})(t, h.Root)
	h.Shell.Env = append(h.Shell.Env, "PYTHONPATH="+h.Root)
	got := h.Probe(Packages{Python: "/usr/bin/python3"}) + "has pip 24.0\n"
	for name, want := range map[string]string{
		"toy-a==1.0":  "",
		"toy-a>1":     "packages: toy-a 1.0 -> toy-a>1 satisfied\n",
		"toy-b[more]": "packages: toy-d absent -> toy-b[more] satisfied\n",
	} {
		if c, err := (Packages{Names: []string{name}}).Plan(got); err != nil || taskstest.Differences(c) != want {
			t.Errorf("%s: got %q, %v; want %q", name, taskstest.Differences(c), err, want)
		}
	}
}

func TestWithoutPip(t *testing.T) {
	if _, err := (Packages{Names: []string{"a"}}).Plan(""); err == nil || !strings.Contains(err.Error(), "python3-pip") {
		t.Errorf("got %v, want the package to install", err)
	}
	if c, err := (Packages{Absent: []string{"a"}, Virtualenv: "/venv"}).Plan(""); err != nil || !c.Empty() {
		t.Errorf("got %v, %v; want nothing to do", c, err)
	}
}

func TestValidate(t *testing.T) {
	for _, p := range []Packages{
		{}, {Names: []string{"./a"}}, {Names: []string{"--user"}}, {Absent: []string{"a==1"}},
		{Names: []string{"a_b"}, Absent: []string{"A-B"}}, {Names: []string{"a"}, Virtualenv: "venv"},
	} {
		if p.Validate() == nil {
			t.Errorf("%+v is accepted", p)
		}
	}
}

func TestIncompletePackagesOnlyCountAfterAnInterruption(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	h := taskstest.NewHost(t, "dash", nil)
	p := Packages{Names: []string{"old", "foreign", "app", "holed"}, Absent: []string{"gone"}, Virtualenv: h.Root + "/venv"}
	made := h.Run(sh.Cmd("/usr/bin/python3", "-m", "venv", "--without-pip", p.Virtualenv) + " && set +f && echo " + sh.Word(p.Virtualenv) + "/lib/*/site-packages")
	if made.Err() != nil {
		t.Fatal(made.Err())
	}
	site := strings.TrimSpace(made.Stdout)
	taskstest.Files(map[string]string{
		"/old-1.dist-info/METADATA":          "Name: old\nVersion: 1\n",
		"/foreign-1.dist-info/METADATA":      "Name: foreign\nVersion: 1\n",
		"/foreign-1.dist-info/RECORD":        "foreign-1.dist-info/METADATA,,\n",
		"/app-1.dist-info/METADATA":          "Name: app\nVersion: 1\nRequires-Dist: half; os_name == 'posix'\n",
		"/app-1.dist-info/INSTALLER":         "pip\n",
		"/half-1.dist-info/METADATA":         "Name: half\nVersion: 1\n",
		"/half-1.dist-info/RECORD":           "half-1.dist-info/METADATA,,\n",
		"/half-1.dist-info/entry_points.txt": "[console_scripts]\nhalf = half:main\n",
		"/holed-1.dist-info/METADATA":        "Name: holed\nVersion: 1\n",
		"/holed-1.dist-info/INSTALLER":       "pip\n",
		"/holed-1.dist-info/RECORD":          "holed.py,,\n",
		"/~one-1.dist-info/METADATA":         "Name: gone\nVersion: 1\n",
		"/~one-1.dist-info/RECORD":           "gone.py,,\n",
		"/pip-24.0.dist-info/METADATA":       "Name: pip\nVersion: 24.0\n",
		"/pip-24.0.dist-info/INSTALLER":      "pip\n",
	})(t, site)
	for _, step := range []struct {
		script sh.Script
		want   string
	}{
		{sh.Cmd("touch", "-t", "200001010000", site+"/old-1.dist-info"), ""},
		{"echo pip >" + p.marker() + " && touch -t 200101010000 " + p.marker(), "gone, holed, partly installed half, packages app incomplete"},
	} {
		if err := h.Run(step.script).Err(); err != nil {
			t.Fatal(err)
		}
		c, err := h.Plan(p)
		var got []string
		for _, s := range c.Steps {
			got = append(got, strings.TrimSuffix(s.Field+" "+s.Was, " partly removed"))
		}
		if err != nil || strings.Join(got, ", ") != step.want {
			t.Errorf("got %q, %v; want %q", got, err, step.want)
		}
	}
}
