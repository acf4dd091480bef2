package inventory

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/dev/ansibletest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
)

type project struct{ Dir, Inventory, Config string }

// description is what testdata/describe.py says about a project.
type description struct {
	List, Graph string
	Groups      map[string][]string
	Evaluated   map[string]any
	Settings    *projectSettings
}

type projectSettings struct {
	Inventory, RolesPath []string
	Forks                int
	User, Key, Vault     string
	Become, Checking     bool
}

func noEnvironment(string) string { return "" }

func (p project) describe(t *testing.T) description {
	t.Helper()
	config, err := Sources{}.ReadConfig(p.Config, noEnvironment)
	inv, errLoad := Sources{Config: config, PlayDirs: []string{p.Dir}}.Load(p.Inventory)
	if err := errors.Join(err, errLoad); err != nil {
		t.Fatal(err)
	}
	l, err := inv.Listing(all)
	l.ShowSecrets = true
	var list, graph strings.Builder
	if err := errors.Join(err, l.WriteList(&list), l.WriteGraph(&graph)); err != nil {
		t.Fatal(err)
	}
	d := description{List: list.String(), Graph: graph.String(), Groups: map[string][]string{}, Evaluated: map[string]any{}}
	tree := inv.env.order.tree
	for _, group := range tree.names {
		d.Groups[group] = append([]string{}, tree.members(group)...)
		if slices.ContainsFunc(tree.children[group], func(child string) bool { return len(tree.children[child]) > 0 }) {
			slices.Sort(d.Groups[group]) // as in the script
		}
	}
	for _, h := range inv.Hosts() {
		for name := range h.Vars {
			if strings.HasPrefix(name, "t_") {
				var value any
				if err := h.Decode(name, &value); err != nil {
					t.Error(err)
				}
				written, _ := json.Marshal(value)
				d.Evaluated[h.Name+" "+name] = fromJSON(t, written)
			}
		}
		if c := h.Connection; p.Config != "" {
			d.Settings = &projectSettings{config.Inventory, config.RolesPath, config.Forks, c.User, c.KeyFiles[0], config.VaultPasswordFiles[0], c.Become.Enabled, c.HostKeys != Off}
		}
	}
	return d
}

func sortedJSON(t *testing.T, text string) string {
	sorted, _ := json.MarshalIndent(fromJSON(t, []byte(text)), "", " ")
	return string(sorted)
}

// Listings, templates, settings and the variables next to a playbook are Ansible's.
func TestProjectsAsInAnsible(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/project.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, f := range archive.Files {
		write(t, filepath.Join(dir, f.Name), string(f.Data))
	}
	projects := []project{{dir, dir + "/prod/hosts", ""}, {dir, dir + "/prod/hosts", dir + "/ansible.cfg"}}
	for i, files := range imagine(soak.Cases(12, 300)) {
		dir := filepath.Join(dir, strconv.Itoa(i))
		for name, text := range files {
			write(t, filepath.Join(dir, name), text)
		}
		projects = append(projects, project{dir, dir + "/hosts", ""})
	}
	var theirs []description
	ansibletest.Ask(t, "testdata/describe.py", projects, &theirs)
	for i, p := range projects {
		ours := p.describe(t)
		if p.Dir != dir { // Ansible sorts nothing if some mapping has both numbers and text as keys
			ours.List, theirs[i].List = sortedJSON(t, ours.List), sortedJSON(t, theirs[i].List)
		}
		if diff := cmp.Diff(theirs[i], ours); diff != "" {
			t.Errorf("%s: -Ansible +hrun:\n%s", p.Inventory, diff)
		}
	}

	saved := filepath.Join(t.TempDir(), "hosts.json")
	write(t, saved, theirs[0].List)
	inv, err := Load(saved)
	if err != nil {
		t.Fatal(err)
	}
	var list strings.Builder
	if l, err := inv.Listing(all); err != nil || l.WriteList(&list) != nil || list.String() != theirs[0].List {
		t.Errorf("a saved listing is read differently: %v\n%s", err, cmp.Diff(theirs[0].List, list.String()))
	}
}

func TestLastPlayDirWinsEvenWithTheInventoryInIt(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "site/hosts", "[web]\na")
	write(t, "site/group_vars/web", "x: site")
	write(t, "group_vars/web", "x: top")
	inv, err := Sources{PlayDirs: []string{".", "site"}}.Load("site/hosts")
	if err != nil {
		t.Fatal(err)
	}
	if got := inv.Hosts()[0].Vars["x"].String(); got != "site" {
		t.Errorf("x is %s", got)
	}
}
