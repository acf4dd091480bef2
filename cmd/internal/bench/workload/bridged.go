package workload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Bridged is a playbook in which each task calls a trivial Python module of the project.
type Bridged struct{ Calls int }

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
	for i := range b.Calls {
		play += fmt.Sprintf("  - tally: {number: %d}\n", i)
	}
	playbook = filepath.Join(dir, fmt.Sprintf("bridged%d.yml", b.Calls))
	return playbook, errors.Join(
		os.MkdirAll(filepath.Join(dir, "library"), 0o755),
		os.WriteFile(filepath.Join(dir, "library/tally.py"), []byte(tally), 0o644),
		os.WriteFile(playbook, []byte(play), 0o644),
	)
}

// Verify returns an error unless each call of the last run has happened once below root.
func (b Bridged) Verify(root string) error {
	got, err := os.ReadFile(filepath.Join(root, "srv/tally"))
	if err == nil && string(got) != strings.Repeat(".", b.Calls) {
		return fmt.Errorf("the module has run %d times, want %d", len(got), b.Calls)
	}
	return err
}
