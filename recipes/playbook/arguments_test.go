package playbook_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestArgumentWithoutEffectWarnsOnce(t *testing.T) {
	l := newLab(t, "a", "b")
	result := l.apply(l.play(`
tasks:
- {file: {state: touch, path: "{{ dir }}/{{ item }}", unsafe_writes: true}, loop: [one, two]}
- copy: {content: new, dest: "{{ dir }}/one", unsafe_writes: false}
- unarchive: {src: none, dest: "{{ dir }}", creates: "{{ dir }}/one", remote_src: true, unsafe_writes: "{{ omit }}"}`))
	if len(result.Warnings) != 1 || !strings.Contains(fmt.Sprint(result.Warnings), "unsafe_writes of file has no effect") {
		t.Errorf("got %q, want one warning about file", result.Warnings)
	}
}
