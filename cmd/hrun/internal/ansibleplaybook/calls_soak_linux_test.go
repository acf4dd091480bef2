//go:build soak

package ansibleplaybook_test

import "testing"

func TestSoakCalls(t *testing.T) {
	current := install(t, "HRUN_ANSIBLE", "ansible")
	t.Run("templates with 2.20", func(t *testing.T) {
		evaluateInACallback(withCallbacks(t), "PATH="+current+":$PATH bin/ansible-playbook")
	})
	for name := range called {
		t.Run(name+" with 2.14", func(t *testing.T) { newProject(t).compareCalls(name, "2.14", "/usr/bin/ansible-playbook", *update) })
		t.Run(name+" with 2.20", func(t *testing.T) {
			newProject(t).compareCalls(name, "2.20", current+"/ansible-playbook", *update)
			newSerialProject(t).compareCalls(name, "2.20", "PATH="+current+":$PATH ../bin/ansible-playbook", false)
		})
	}
}
