package workload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Bridged is a playbook in which each task calls a trivial Python module of the project.
type Bridged struct {
	Calls    int
	Distinct int // how many of them, at the end, each have a module of their own
}

const tally = `#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"number": {"type": "int"}})
with open("/srv/tally", "a" if module.params["number"] else "w") as file:
    file.write(".")
module.exit_json(changed=True)
`

// Write writes the project into dir, and returns the path of its playbook.
func (b Bridged) Write(dir string) (playbook string, err error) {
	play := "- hosts: all\n  gather_facts: false\n  tasks:\n"
	err = os.MkdirAll(filepath.Join(dir, "library"), 0o755)
	for i := range b.Calls {
		name := "tally"
		if i >= b.Calls-b.Distinct {
			name = fmt.Sprint("tally", i)
		}
		play += fmt.Sprintf("  - %s: {number: %d}\n", name, i)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "library", name+".py"), []byte(tally+"# "+name+"\n"), 0o644))
	}
	playbook = filepath.Join(dir, fmt.Sprintf("bridged%d-%d.yml", b.Calls, b.Distinct))
	return playbook, errors.Join(err, os.WriteFile(playbook, []byte(play), 0o644))
}

// Verify returns an error unless each call of the last run has happened once below root.
func (b Bridged) Verify(root string) error {
	got, err := os.ReadFile(filepath.Join(root, "srv/tally"))
	if err == nil && string(got) != strings.Repeat(".", b.Calls) {
		return fmt.Errorf("the module has run %d times, want %d", len(got), b.Calls)
	}
	return err
}
