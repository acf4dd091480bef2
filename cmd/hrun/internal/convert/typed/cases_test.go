package typed_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// suite is a file in testdata/cases. Each of its cases becomes a role, in which the variable root
// is a scratch directory, and server is a URL that answers "hello".
type suite struct {
	Defaults yaml.Node         // of the roles
	Files    map[string]string // of the roles, such as templates/a.j2
	States   map[string]string // scripts that prepare the scratch directory, by name
	// Machine, if set, makes each state a scratch Debian system, and is the script that describes one.
	Machine string
	Pure    bool // no expression stays Jinja
	Cases   map[string]struct {
		Tasks, Handlers yaml.Node
		Stays           string   // part of the reason why a task stays YAML; if empty, none does
		Partly          string   // the same, for a case that still runs beside its port
		States          []string // those that it runs on; by default all
		Fails           []string // the states in which only the port fails
	}
}

// sample is a case with its role and the conversion.
type sample struct {
	name, role, stays string
	partly, machine   string
	states            map[string]string
	fails             []string
	port              *convert.Package
}

// convertCases writes the roles of all cases below dir, and converts them.
func convertCases(t *testing.T, dir string) (all []sample) {
	t.Helper()
	files, err := filepath.Glob("testdata/cases/*.yaml")
	must(t, err)
	for _, file := range files {
		data, err := os.ReadFile(file)
		must(t, err)
		var s suite
		must(t, yaml.Unmarshal(data, &s))
		for _, name := range slices.Sorted(maps.Keys(s.Cases)) {
			c := s.Cases[name]
			one := sample{name: strings.TrimSuffix(filepath.Base(file), ".yaml") + "_" + name, stays: c.Stays, states: maps.Clone(s.States), fails: c.Fails}
			one.partly, one.machine = c.Partly, s.Machine
			if c.States != nil {
				maps.DeleteFunc(one.states, func(state, _ string) bool { return !slices.Contains(c.States, state) })
			}
			one.role = filepath.Join(dir, "roles", one.name)
			write(t, one.role+"/tasks/main.yml", text(t, c.Tasks))
			if !c.Handlers.IsZero() {
				write(t, one.role+"/handlers/main.yml", text(t, c.Handlers))
			}
			write(t, one.role+"/defaults/main.yml", "root: /nonexistent\nserver: http://127.0.0.1:1\n"+text(t, s.Defaults))
			for name, body := range s.Files {
				write(t, filepath.Join(one.role, name), body)
			}
			one.port, err = convert.Role(one.role, convert.Options{Loader: project.NewLoader(project.Options{}), Package: "port"})
			if err != nil {
				t.Fatalf("%s: %v", one.name, err)
			}
			if s.Pure && one.port.Typed != one.port.Tasks {
				t.Errorf("%s is not all Go: %v", one.name, one.port.Notes)
			}
			all = append(all, one)
		}
	}
	if len(all) == 0 {
		t.Fatal("there are no cases")
	}
	return all
}

func TestCasesAreTypedOrRefused(t *testing.T) {
	for _, c := range convertCases(t, t.TempDir()) {
		var reasons []string
		for _, note := range c.port.Notes {
			if note.Kind == convert.StaysYAML {
				reasons = append(reasons, note.Text)
			}
		}
		want := c.stays + c.partly
		if got := strings.Join(reasons, "; "); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: stays YAML because of %q, want %q", c.name, got, want)
		}
	}
}

func text(t *testing.T, n yaml.Node) string {
	t.Helper()
	if n.IsZero() {
		return ""
	}
	data, err := yaml.Marshal(&n)
	must(t, err)
	return string(data)
}

func write(t *testing.T, path, body string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(body), 0o644))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
