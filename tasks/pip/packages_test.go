package pip

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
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

		"/.local/lib/site/toy_e-1.dist-info/METADATA":  "Name: toy-e\nVersion: 1\nRequires-Dist: toy-f; os_name == 'posix'\n",
		"/.local/lib/site/toy_e-1.dist-info/INSTALLER": "pip\n",
		"/.local/lib/site/toy_f-1.dist-info/METADATA":  "Name: toy-f\nVersion: 1\n",
	})(t, h.Root)
	h.Shell.Env = append(h.Shell.Env, "PYTHONPATH="+h.Root+":"+h.Root+"/.local/lib/site")
	got := h.Probe(Packages{Python: "/usr/bin/python3"}) + "has pip 24.0\n"
	for name, want := range map[string]string{
		"toy-a==1.0":  "",
		"toy-a>1":     "packages: toy-a 1.0 -> toy-a>1 satisfied\n",
		"toy-b[more]": "packages: toy-d absent -> toy-b[more] satisfied\n",
		"toy-e":       "toy-f: 1, unfinished -> 1\n",
		"toy-f":       "toy-f: 1, unfinished -> 1\n",
		"toy-f>1":     "packages: toy-f 1 -> toy-f>1 satisfied\n",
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
