package inputs_test

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// files has contents by relative path.
type files map[string]string

// writeProject returns a new directory with a play of these tasks, and with files that they may use.
func writeProject(t *testing.T, tasks string, edits files) string {
	t.Helper()
	all := files{
		"site.yml":                 "[{hosts: all, tasks: [" + tasks + "]}]",
		"hosts":                    "web",
		"group_vars/all.yml":       "{port: 80, url: 'web:{{ port }}'}",
		"build.txt":                "1",
		"conf/app.j2":              "{{ port }}",
		"roles/app/tasks/main.yml": "[copy: {src: build.txt, dest: /x}]",
		"roles/app/build.txt":      "2",
	}
	maps.Copy(all, edits)
	dir := t.TempDir()
	for name, text := range all {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, os.WriteFile(path, []byte(text), 0o644))
	}
	return dir
}

// newRun describes a run of such a project that has not started.
func newRun(t *testing.T, tasks string, edits files) *inputs.Run {
	t.Helper()
	dir := writeProject(t, tasks, edits)
	inv, err := inventory.Sources{}.Load(filepath.Join(dir, "hosts"))
	must(t, err)
	r := &inputs.Run{
		Inventory: inv, Localhost: inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}},
		WorkDir: dir, Modules: map[string]module.Module{}, Reads: &inputs.Reads{}, UsesGo: func() bool { return false },
	}
	r.Vars = vars.New(vars.Options{Inventory: inv, Localhost: r.Localhost})
	r.Bridge = bridge.New(plugins.New(t.Context(), r.Settings.SearchPaths(), nil), "", t.Cleanup)
	for _, m := range registry.Modules() {
		r.Modules[m.Names[0]] = m
	}
	r.NewLoader = func(note func(string)) *project.Loader {
		return project.NewLoader(project.Options{Read: func(path string) (value.Node, error) {
			note(path)
			return r.Vars.InspectYAML(path)
		}})
	}
	loader := r.NewLoader(func(path string) { r.Sources = append(r.Sources, path) })
	plays, err := loader.Playbook(filepath.Join(dir, "site.yml"))
	must(t, err)
	r.RoleRoots = loader.RoleRoots
	r.Plays = []*inputs.Play{{
		Number: 1, Tree: plays[0], Hosts: []string{"web"},
		Connects:    func(task *project.Task) bool { return r.Modules[task.Module].Run != nil },
		IsGoInclude: func(*project.Task) bool { return false },
	}}
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
