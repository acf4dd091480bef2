//go:build soak

package typed_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
)

// Every case runs as a role and as its port, on each of its states. Both must leave the same files,
// and agree on whether they have failed or changed something. It needs root, for the owners.
func TestSoakPortsDoWhatTheirRolesDo(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	compare(t, dir, slices.DeleteFunc(convertCases(t, dir), func(c sample) bool { return c.stays != "" }))
}

// Random roles mix variables, conditions, loops, blocks, includes, results and handlers.
func TestSoakRandomPortsDoWhatTheirRolesDo(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	var cases []sample
	for seed := range uint64(60) {
		cases = append(cases, randomRole(t, dir, seed))
	}
	compare(t, dir, cases)
}

// The role in testdata/pitfalls has the constructs that are easily translated wrongly.
func TestSoakPitfallsAreAvoided(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	c := sample{name: "pitfalls", role: dir + "/roles/pitfalls", states: map[string]string{
		"plain": "",
		"other": "mkdir -p ../host_vars; echo '{p_text: false, p_version: 8, p_path: a/b/, p_flag: false}' > ../host_vars/other.yml",
	}}
	must(t, os.CopyFS(c.role, os.DirFS("testdata/pitfalls")))
	c.port, err = convert.Role(c.role, convert.Options{Loader: project.NewLoader(project.Options{}), Package: "port"})
	must(t, err)
	driver := compile(t, dir, []sample{c})
	role, port := run(t, driver, c, c.role), run(t, driver, c, c.name)
	for state := range c.states {
		if want, got := role[state], port[state]; want.Error != "" || got != want {
			t.Errorf("%s: the role (error %q) has left\n%sand the port (error %q)\n%s", state, want.Error, want.files, got.Error, got.files)
		}
	}
}

func compare(t *testing.T, dir string, cases []sample) {
	driver := compile(t, dir, cases)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			run := run
			if c.machine != "" {
				run = runInMachines
			}
			role, port := run(t, driver, c, c.role), run(t, driver, c, c.name)
			for state := range c.states {
				want, got := role[state], port[state]
				switch {
				case slices.Contains(c.fails, state):
					if want.Error != "" || got.Error == "" {
						t.Errorf("%s: only the port should fail, but the errors are %q and %q", state, want.Error, got.Error)
					}
				case (want.Error == "") != (got.Error == ""):
					t.Errorf("%s: the role's error is %q, and the port's %q", state, want.Error, got.Error)
				case want.files != got.files || want.Error == "" && want.Changed != got.Changed:
					t.Errorf("%s: the role (changed: %v) has left\n%sand the port (changed: %v)\n%s", state, want.Changed, want.files, got.Changed, got.files)
				}
			}
		})
	}
}

// compile builds testdata/driver with all ports, in a module of its own.
func compile(t *testing.T, dir string, cases []sample) (program string) {
	t.Helper()
	read := func(path string) string {
		data, err := os.ReadFile(path)
		must(t, err)
		return string(data)
	}
	const hrun = "github.com/hrun-dev/hrun"
	clone, err := filepath.Abs("../../../../..")
	must(t, err)
	write(t, dir+"/go.mod", strings.Replace(read(clone+"/go.mod"), hrun, "driver", 1)+fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", hrun, clone))
	write(t, dir+"/go.sum", read(clone+"/go.sum"))
	write(t, dir+"/main.go", read("testdata/driver/main.go"))
	var imports, ports strings.Builder
	for _, c := range cases {
		for _, f := range c.port.Files {
			write(t, filepath.Join(dir, "ports", c.name, f.Name), string(f.Data))
		}
		fmt.Fprintf(&imports, "import %s \"driver/ports/%[1]s\"\n", c.name)
		fmt.Fprintf(&ports, "ports[%q] = %[1]s.Defaults()\n", c.name)
	}
	write(t, dir+"/ports.go", "package main\n"+imports.String()+"func init() {\n"+ports.String()+"}\n")
	output(t, dir, "go", "build", "-o", "driver", ".")
	return dir + "/driver"
}

// outcome is what a run has done in one state.
type outcome struct {
	Changed bool
	Error   string
	files   string
}

var backupStamp = regexp.MustCompile(`\.\d+\.[\d-]+@[\d:]+~`)

// run applies a role, given its path, or a port, given its name. Each state is a host.
func run(t *testing.T, driver string, c sample, what string) map[string]outcome {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	must(t, os.Chmod(filepath.Dir(dir), 0o755)) // for tasks that run as another user
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintln(w, "hello") }))
	defer server.Close()
	var hosts strings.Builder
	for state, script := range c.states {
		root := filepath.Join(dir, state)
		must(t, os.Mkdir(root, 0o755))
		output(t, root, "sh", "-ec", script)
		fmt.Fprintf(&hosts, "%s ansible_connection=local root=%s hrun_state=%[2]s.state server=%s\n", state, root, server.URL)
	}
	write(t, dir+"/hosts", hosts.String())
	var all map[string]outcome
	// Unlike the usual umask, this one shows whether the login's is followed.
	must(t, json.Unmarshal([]byte(output(t, dir, "sh", "-c", `umask 027; exec "$0" hosts "$1"`, driver, what)), &all))
	for state := range c.states {
		o, ran := all[state]
		if !ran {
			t.Fatalf("%s has not run on %s", what, state)
		}
		root := filepath.Join(dir, state)
		listing := output(t, root, "find", ".", "-printf", `%p %M %u:%g %n %l\n`, "-type", "f", "-printf", `%p %s bytes\n`, "-exec", "grep", "-aHn", "", "{}", "+")
		listing = backupStamp.ReplaceAllString(strings.ReplaceAll(listing, root, "ROOT"), ".BACKUP")
		o.files = strings.Join(slices.Sorted(strings.Lines(listing)), "")
		all[state] = o
	}
	return all
}

func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil && (program != "find" || stderr.Len() > 0) { // grep fails if all files are empty
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return string(out)
}
