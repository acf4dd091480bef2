//go:build linux

package playbook_test

import (
	"path/filepath"
	"testing"
)

func TestNextRunRemovesWhatAKilledWriteLeaves(t *testing.T) {
	l := newLab(t, "a")
	left := func() int {
		staged, _ := filepath.Glob(filepath.Join(l.dir, "a", ".hrun.*"))
		notes, _ := filepath.Glob(filepath.Join(l.dir, "a", "state", "staging.*"))
		return len(staged) + len(notes)
	}
	// The validator kills its own process group, which is that of the host's shell.
	l.write("die.sh", "kill -s KILL 0")
	_, err := l.client().Apply(t.Context(), l.play(`
tasks: [copy: {dest: "{{ dir }}/f", content: x, validate: "sh die.sh %s"}]`))
	if err == nil || left() != 2 {
		t.Fatalf("the killed run has ended with %v, and left %d files", err, left())
	}
	l.apply(l.play(`
tasks: [copy: {dest: "{{ playbook_dir }}/elsewhere", content: x}]`))
	if left() != 0 {
		t.Errorf("%d files are left", left())
	}
}
