package playbook_test

import (
	"testing"
)

func TestRelativePathsOnTheControlNodeStartAtThePlaybook(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- file: {path: made, state: directory}
- copy: {dest: made/copied, content: copied}
- shell: cat made/copied >made/echoed
- {tempfile: {path: made}, register: temporary}
- {stat: {path: made/echoed}, register: seen}
- {find: {paths: made}, register: found}
- assert: {that: [seen.stat.exists, found.matched == 3, temporary.path is exists]}`))
	l.expect(l.read("made/echoed"), "copied")
}
