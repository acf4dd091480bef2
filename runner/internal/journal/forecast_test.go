package journal_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
)

// edits is a playbook in which each task is planned from the result of the one before.
func edits(l *lab) setup {
	l.write(`- hosts: all
  gather_facts: false
  tasks:
    - {name: directory, file: {path: "{{ home }}/etc", state: directory}}
    - {name: write, copy: {dest: "{{ home }}/etc/conf", content: "a\n"}}
    - {name: edit, lineinfile: {path: "{{ home }}/etc/conf", line: b}}
    - {name: the same, copy: {dest: "{{ home }}/etc/conf", content: "a\nb\n"}}
`, "site.yml")
	return setup{recipe: playbook.Playbook{Files: []string{l.path("site.yml")}}}
}

func TestACheckKnowsAsMuchAfterATakeover(t *testing.T) {
	t.Parallel()
	for _, last := range []int{3, 5} {
		if !takeOver(t, scenario{setup: edits}, true, func(_ string, page int) bool { return page == last }) {
			t.Errorf("no worker has died before page %d", last)
		}
	}
}
