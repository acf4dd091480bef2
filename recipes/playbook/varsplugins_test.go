package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/remote/remotetest"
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
	f.agree(&remotetest.Engine{}, "saw first b1 first joined=ok")

	f.write("b/roles/r/vars_plugins/own.py", strings.Replace(ownValue, "first", "other", 1))
	got, err := f.transcript(&remotetest.Engine{})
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
	_, err := f.transcript(&remotetest.Engine{})
	if err == nil || !strings.Contains(err.Error(), "the vars plugin own comes with a role") || f.read("hosts.d/a1/log") != "" {
		t.Errorf("the error is %v, and the log %q", err, f.read("hosts.d/a1/log"))
	}
}
