//go:build lab && soak

package playbook_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestSoakTasksBecomeOverSSH(t *testing.T) {
	c := containertest.Start(t, "all: {hosts: {a: {}}}", vm.Parameters{})
	site := func(gate string) recipe {
		return onAll(func(h *recipes.Host) error {
			h.Vars = maps.Clone(h.Vars)
			delete(h.Vars, "ansible_become") // it would outrank the keyword
			h.Connection.Become.Enabled = false
			if gate == "become" {
				h.Become()
			}
			h.Handler("script", scripted{`echo "script $(id -un | grep -c root)" >>/tmp/log`})
			yaml := playbook.Handler(h, `{name: yaml, shell: "echo yaml {{ who.stdout }} >>/tmp/log"}`)
			h.Task(file.Content{Path: "/tmp/typed", Body: "x"}).Notify(yaml)
			playbook.Task(h, `{copy: {dest: /etc/owned, content: x}, become: true, notify: script}`)
			playbook.Task(h, `{command: id -un, become: true, become_user: nobody, register: who, changed_when: false}`)
			playbook.Task(h, `{command: id -un, become: false, register: login, changed_when: false, failed_when: login.stdout == "root"}`)
			if gate == "fail" {
				playbook.Task(h, `fail:`)
			}
			return nil
		})
	}
	if _, err := c.Try(site("fail")); err == nil || !strings.Contains(err.Error(), "Failed as requested") {
		t.Fatalf("the first run ends with %v", err)
	}
	for i, gate := range []string{"", "", "become"} {
		if changed := c.Apply(site(gate)); (changed > 0) != (i == 0) {
			t.Errorf("run %d has changed %d tasks", i+2, changed)
		}
	}
	if got := c.Sh("a", `cat /tmp/log; find /var/lib/hrun /home /root -name 'to-*'`); got != "script 0\nyaml nobody\n" {
		t.Errorf("the log and the pending handlers are:\n%s", got)
	}
}
