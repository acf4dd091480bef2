package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/file"
)

// ownValue is a vars plugin that gives each host and group a value with its name.
const ownValue = `from ansible.plugins.vars import BaseVarsPlugin

class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        return {"of_" + entity.name: "first " + entity.name for entity in entities}
`

func TestWorkersGetTheValuesOfVarsPlugins(t *testing.T) {
	needAnsible(t)
	f := newFleet(t, map[string]string{"roles/r/vars_plugins/own.py": ownValue, "site.yml": site(`
- hosts: all
  roles: [r]
  tasks:
  - group_by: {key: joined}
  - say: saw {{ hostvars.b1.of_b1 }} {{ of_joined }}`)})
	f.agree(&durabletest.Engine{}, "saw first b1 first joined=ok")

	f.write("b/roles/r/vars_plugins/own.py", strings.Replace(ownValue, "first", "other", 1))
	got, err := f.transcript(&durabletest.Engine{})
	if err == nil || strings.Contains(got, "saw other") {
		t.Errorf("with other values on a worker, the error is %v:\n%s", err, got)
	}
}

func TestWorkersRefuseTheVarsPluginOfAnIncludedRole(t *testing.T) {
	needAnsible(t)
	f := newFleet(t, map[string]string{"roles/r/vars_plugins/own.py": ownValue, "site.yml": site(`
- hosts: all
  tasks:
  - shell: echo ran >{{ dir }}/log
  - include_role: {name: r}`)})
	_, err := f.transcript(&durabletest.Engine{})
	if err == nil || !strings.Contains(err.Error(), "the vars plugin own comes with a role") || f.read("hosts.d/a1/log") != "" {
		t.Errorf("the error is %v, and the log %q", err, f.read("hosts.d/a1/log"))
	}
}

// oneDirectory is a recipe in Go.
type oneDirectory string

func (path oneDirectory) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Directory{Path: string(path)})
		return nil
	}))
}

func TestOnlyAPlaybookMayBringAMissingVarsPlugin(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	const play = "- {hosts: all, gather_facts: false, tasks: [assert: {that: of_a == 'first a'}]}"
	l.write("with/collections/ansible_collections/acme/ops/plugins/vars/own.py", ownValue)
	l.write("with/site.yml", play)
	l.write("without/site.yml", play)
	l.write("own/ansible.cfg", "[defaults]\nvars_plugins_enabled = host_group_vars,acme.ops.own")
	l.write("own/hosts", "a ansible_connection=local ansible_become=false hrun_state="+l.dir+"/own/state")
	config, err := inventory.Sources{}.ReadConfig(l.dir+"/own/ansible.cfg", func(string) string { return "" })
	l.must(err)
	inv, err := inventory.Sources{Config: config}.Load(l.dir + "/own/hosts")
	l.must(err)
	client := runner.New(inv, runner.Options{})
	for _, r := range []recipes.Recipe{oneDirectory(l.dir + "/made"), playbook.Playbook{Files: []string{l.dir + "/without/site.yml"}}} {
		_, err = client.Prepare(t.Context(), r)
		if err == nil || !strings.Contains(err.Error(), "acme.ops.own, which is not installed") {
			t.Errorf("%T: %v", r, err)
		}
	}
	_, err = client.Apply(t.Context(), playbook.Playbook{Files: []string{l.dir + "/with/site.yml"}})
	l.must(err)
}
