package playbooktest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

// machine is where the hosts of a case are: this machine, or a container.
type machine struct {
	enter  []string // the command that runs its arguments there; nil for this machine
	shared string   // a directory that has the same path here and there
	booted bool     // it is a container with Debian 12
	login  []string // variables that a login exports, besides the usual ones
}

// workspace has the files of one case, below root.
type workspace struct {
	c       Case
	machine machine
	root    string
}

// tempDir is like t.TempDir, but other users may enter the directory, and its path needs no
// quoting.
func tempDir(t testing.TB, parent string) string {
	t.Helper()
	dir, err := os.MkdirTemp(parent, "playbook")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	must(t, os.Chmod(dir, 0o755))
	return dir
}

func newWorkspace(t testing.TB, c Case, m machine) workspace {
	t.Helper()
	w := workspace{c: c, machine: m, root: tempDir(t, m.shared)}
	c.unpack(t, w.path("project"))
	if !exists(w.path("project/ansible.cfg")) { // hides that of this machine
		must(t, os.WriteFile(w.path("project/ansible.cfg"), nil, 0o644))
	}
	for _, dir := range []string{"home", "state", "work/shared"} {
		must(t, os.MkdirAll(w.path(dir), 0o755))
	}
	w.startRun(t, 1)
	for _, h := range w.inventory(t).Hosts() {
		must(t, os.MkdirAll(w.path("work/"+h.Name), 0o755))
	}
	return w
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func (w workspace) path(name string) string { return filepath.Join(w.root, name) }

// startRun writes the inventory that puts all hosts on the machine. Runs count from 1.
func (w workspace) startRun(t testing.TB, number int) {
	t.Helper()
	names := w.c.hosts
	if len(names) == 0 && len(w.inventories()) == 1 {
		names = []string{"one"}
	}
	var hosts []string
	for _, name := range names {
		hosts = append(hosts, fmt.Sprintf("%q: {}", name))
	}
	values := map[string]any{
		"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3",
		"hrun_state": w.path("state/{{ inventory_hostname }}"),
		"dir":        w.path("work/{{ inventory_hostname }}"), "shared": w.path("work/shared"), "run": number,
	}
	if w.c.hardened {
		values["ansible_connection"] = "ssh"
		if !w.c.moved { // its accounts cannot share a directory
			delete(values, "hrun_state")
		}
	}
	vars, err := json.Marshal(values)
	must(t, err)
	text := fmt.Sprintf("all:\n  hosts: {%s}\n  vars: %s\n", strings.Join(hosts, ", "), vars)
	must(t, os.WriteFile(w.path("hosts.yml"), []byte(text), 0o644))
}

// inventories returns the case's own inventory, if it has one, and that of startRun.
func (w workspace) inventories() []string {
	if own := w.path("project/inventory"); exists(own) {
		return []string{own, w.path("hosts.yml")}
	}
	return []string{w.path("hosts.yml")}
}

// playbooks returns the paths of the playbooks to run.
func (w workspace) playbooks() (paths []string) {
	for _, name := range w.c.flags.playbooks {
		paths = append(paths, w.path("project/"+name))
	}
	if paths == nil {
		return []string{w.path("project/site.yml")}
	}
	return paths
}

func (w workspace) config(t testing.TB) inventory.Config {
	t.Helper()
	config, err := inventory.Sources{}.ReadConfig(w.path("project/ansible.cfg"), func(name string) string { return w.c.settings()[name] })
	must(t, err)
	return config
}

// inventory loads the inventory as the hrun command would in the project's directory.
func (w workspace) inventory(t testing.TB) *inventory.Inventory {
	t.Helper()
	sources := inventory.Sources{Context: t.Context(), Config: w.config(t), PlayDirs: []string{filepath.Dir(w.playbooks()[0])}}
	for _, assignment := range w.c.flags.extra {
		if file, ok := strings.CutPrefix(assignment, "@"); ok {
			assignment = "@" + w.path("project/"+file)
		}
		sources.Extra = append(sources.Extra, assignment)
	}
	if file := w.c.flags.vaultPassword; file != "" {
		sources.VaultPasswords = func() ([]inventory.Password, error) {
			text, err := os.ReadFile(w.path("project/" + file))
			return []inventory.Password{inventory.Password(strings.TrimSpace(string(text)))}, err
		}
	}
	inv, err := sources.Load(w.inventories()...)
	must(t, err)
	return inv
}

// prefix returns the command that runs its arguments on the machine, in the project's
// directory and a clean environment.
func (w workspace) prefix() []string {
	login := []string{"HOME=" + w.path("home"), "USER=" + os.Getenv("USER")}
	if w.c.Container {
		login = []string{"HOME=/root", "USER=root"}
	}
	// The env of BusyBox cannot change the directory.
	inProject := []string{"sh", "-c", `cd "$0" && exec "$@"`, w.path("project")}
	return slices.Concat(w.machine.enter, inProject, []string{"env", "-i", "PATH=" + searchPath, "LANG=C.UTF-8"}, login, w.machine.login)
}

const searchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

func (w workspace) command(ctx context.Context, words ...string) *exec.Cmd {
	words = append(w.prefix(), words...)
	return exec.CommandContext(ctx, words[0], words[1:]...)
}

// inspect returns the command for a script that looks at the case's files with GNU's tools.
func (w workspace) inspect(ctx context.Context, script string, arguments ...string) *exec.Cmd {
	if !w.machine.booted {
		w.machine = machine{}
	}
	return w.command(ctx, append([]string{"sh", "-c", script, "sh"}, arguments...)...)
}

// neutral replaces the path that differs from one test to the next.
func (w workspace) neutral(text string) string { return strings.ReplaceAll(text, w.root, "/ROOT") }

// withFiles adds what a generated case has left to the tasks of its hosts, as if one more host had listed it.
func (w workspace) withFiles(t testing.TB, hosts map[string][]task) map[string][]task {
	t.Helper()
	if !w.c.generated {
		return hosts
	}
	const list = `cd "$1" && find . -printf '%p %M %n %l\n' -type f -exec grep -Hn '' {} ';'`
	out, err := w.inspect(t.Context(), list, w.path("work")).Output()
	must(t, err)
	for _, line := range slices.Sorted(strings.Lines(w.neutral(string(out)))) {
		hosts["(files)"] = append(hosts["(files)"], task{name: oneLine(line), status: ok})
	}
	return hosts
}
