package playbook_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestTemplateThatPrintsNothingIsTextWhereNullIsInvalid(t *testing.T) {
	l := newLab(t, "a")
	result := l.apply(l.play(`
vars: {empty: "{% if false %}x{% endif %}", nothing: null}
tasks:
- copy: {dest: "{{ dir }}/f", content: "{% for x in [] %}{{ x }}{% endfor %}"}
- lineinfile: {path: "{{ dir }}/f", line: "{{ empty }}"}
- ini_file: {path: "{{ dir }}/ini", section: s, option: text, value: "{{ empty }}"}
- ini_file: {path: "{{ dir }}/ini", section: s, option: bare, value: "{{ empty }}", allow_no_value: true}
- {copy: {dest: "{{ dir }}/ini", content: "{{ nothing }}"}, register: plain, ignore_errors: true}
- {lineinfile: {path: "{{ dir }}/ini", line: x, state: "{{ empty }}"}, register: choice, ignore_errors: true}
- assert: {that: [plain is failed, choice is failed, "lookup('file', dir ~ '/f', rstrip=false) | length == 1"]}`))
	l.expect(l.read("a/ini"), "[s] text = bare")
	if got := fmt.Sprint(result.Warnings); strings.Count(got, "prints nothing") != 3 {
		t.Errorf("got %s, want a warning for each of the first three tasks", got)
	}
}

func TestNullIsNotTrueByDefault(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.write("a/kept", "old")
	l.apply(l.play(`
tasks:
- {name: lenient, fetch: {src: "{{ dir }}/absent", dest: "{{ dir }}/fetched", fail_on_missing: null}}
- {name: boolean, copy: {dest: "{{ dir }}/kept", content: new, force: null}}`))
	l.expect(l.read("a/kept"), "old")
	l.expect(l.bridged(), "boolean")
}
