package checktest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
)

// site is where scenarios run: the hosts a and b, or more.
type site struct {
	inventory *inventory.Inventory
	options   runner.Options
	project   string // a directory on the control node, for playbooks and plans
	root      string // holds each host's directory, which has the host's name

	// system has the hosts' tools, unless it is empty.
	system systemtest.System

	// each runs a script in the directory of each host, and returns the output.
	each func(script string) string

	// reset undoes all that a scenario has done.
	reset func()

	// describe prints the state of the hosts. The format is for find -printf, and adds to what
	// is said of each file.
	describe func(format string) string
}

// begin puts the hosts into a state. Commands may fail, since shrinking removes their premises.
func (s site) begin(commands []string) {
	if len(commands) > 0 {
		s.each("exec >/dev/null 2>&1; umask 022\n" + strings.Join(commands, "\n") + "\ntrue")
	}
}

// state returns the lines that two sets of hosts in the same state have in common.
func (s site) state() []string { return sortedLines(s.describe("")) }

// stamps is like state, and also tells if a file was rewritten.
func (s site) stamps() []string { return sortedLines(s.describe(" %i %C@")) }

func sortedLines(text string) []string { return slices.Sorted(strings.Lines(text)) }

// listing returns a script that prints the attributes and the content of all files below paths.
func listing(format string, paths ...string) string {
	return fmt.Sprintf(`find %s -printf '%%p %%M %%u:%%g %%n %%l%s\n' -type f -exec grep -Hn '' {} + 2>/dev/null; true`,
		strings.Join(paths, " "), format)
}

// scratchSite returns hosts that are directories of this machine. Besides theirs, the root has
// the directory "control", for files of the control node.
func scratchSite(t *testing.T) site { return scratchSiteOf(t, "a", "b") }

func scratchSiteOf(t *testing.T, names ...string) site {
	t.Helper()
	project, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	root, state := filepath.Join(project, "root"), filepath.Join(project, "state")
	var hosts strings.Builder
	for _, name := range append(slices.Clip(names), "localhost") {
		fmt.Fprintf(&hosts, "%s ansible_connection=local hrun_state=%s/%[1]s\n", name, state)
	}
	inv, err := inventory.Load(write(t, project, "hosts", hosts.String()))
	must(t, err)
	run := func(script string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
		cmd.Dir = project
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", script, err, out)
		}
		return string(out)
	}
	return site{
		inventory: inv, project: project, root: root, system: systemtest.Chosen(), options: optionsFor(t, systemtest.Chosen()),
		each: func(script string) string {
			return run("for host in " + strings.Join(names, " ") + "; do (cd root/$host || exit\n" + script + "\n) || exit; done")
		},
		reset: func() {
			must(t, os.RemoveAll(root))
			must(t, os.RemoveAll(state))
			for _, name := range append(slices.Clip(names), "control") {
				must(t, os.MkdirAll(filepath.Join(root, name), 0o755))
			}
		},
		describe: func(format string) string {
			return run(listing(format, "root") + `; for marker in state/*/owed/*; do [ ! -e "$marker" ] || echo "$marker"; done`)
		},
	}
}

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
