package interp_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestDebugAndAssertShowTheirMessages(t *testing.T) {
	forEach(t, "a", map[string]example{
		"default":            {"debug: ", "Hello world!"},
		"lines":              {`debug: {msg: "one\ntwo\n"}`, "one | two"},
		"expression":         {"debug: {var: 1 + 1}", "1 + 1: 2"},
		"computed name":      {`debug: {var: "{{ 'inventory_' ~ 'hostname' }}"}`, "inventory_hostname: a"},
		"omitted name":       {`debug: {var: "{{ omit }}"}`, "Hello world!"},
		"undefined":          {"debug: {var: typo}", "typo: << error 1 - 'typo' is undefined >>"},
		"success":            {"assert: {that: true, success_msg: fine}", "fine"},
		"quiet success":      {"assert: {that: true, success_msg: fine, quiet: true}", ""},
		"list of conditions": {"{assert: {that: '{{ all }}', success_msg: fine}, vars: {all: [1 == 1, 2 == 2]}}", "fine"},
		"omitted value":      {"debug: {var: omit}", "omit: <<Omit>>"},
		"null is a message":  {"{debug: {msg: null}, register: r, no_log: true}, debug: {var: r.msg is none}", "r.msg is none: True"},
	}, saidBy)
}

func TestActionsRefuseMistakes(t *testing.T) {
	l := newLab(t, "a")
	l.failEach(map[string]string{
		`set_fact: {"{{ 'a-b' }}": 1}`:               "Invalid variable name 'a-b'",
		`set_fact: {"{{ 'not' }}": 1}`:               "keyword of Jinja",
		`set_stats: {data: {1: 1}}`:                  "which is a number",
		`set_fact: {cacheable: true}`:                "at least one name",
		`debug: "{{ {'mgs': 1} }}"`:                  `"mgs" is not a valid option of debug`,
		`debug: {var: {a: 1}}`:                       "var is not a string",
		`assert: {that: false, fail_msg: oops}`:      "oops",
		`{assert: {that: typo}, failed_when: false}`: "'typo' is undefined",
		`meta: "{{ 'end_role' }}"`:                   "only allowed in a role",
		`meta: "{{ 'nop' }}"`:                        `did you mean "noop"`,
	})
	l.fails("a handler cannot flush", l.play(`
tasks: [{command: echo, notify: h}]
handlers: [{name: h, meta: "{{ 'flush_handlers' }}"}]`))
}

func TestAddHostAndGroupByChangeOnlyWhatIsNew(t *testing.T) {
	l := newLab(t, "a", "b")
	l.apply(l.tasks(`{add_host: {name: "new:2222", groups: "x, y", color: red}, loop: [1, 2]}, {group_by: {key: two words, parents: p}, loop: [1, 2]},
  debug: {msg: "{{ hostvars.new.ansible_ssh_port }} {{ hostvars.new.color }} {{ hostvars.new.group_names }} {{ groups['two-words'] == groups.p }}"}`))
	l.expect(l.said("b"), "2222 red ['x', 'y'] True")
	l.contains(l.results(), "add_host (item=1)=changed add_host (item=2)=ok group_by (item=1)=changed")
}

func TestOnlyACacheableFactIsAmongTheFacts(t *testing.T) {
	l := newLab(t, "a")
	const show = "debug: {msg: '{{ ansible_facts | list }} {{ plain }}'}"
	l.expect(saidBy(l, "set_fact: {plain: 1}, set_fact: {kept: 2, cacheable: true}, "+show+", meta: clear_facts, "+show), "['kept'] 1; [] 1")
}

func TestResetConnectionConnectsAgain(t *testing.T) {
	l := newLab(t, "a")
	l.expect(fmt.Sprint(l.apply(l.tasks("ping: , meta: reset_connection")).logins), "1")
}

func TestArgumentWithoutEffectWarnsOnce(t *testing.T) {
	l := newLab(t, "a", "b")
	result := l.apply(l.play(`
tasks:
- {file: {state: touch, path: "{{ dir }}/{{ item }}", unsafe_writes: true}, loop: [one, two]}
- copy: {content: new, dest: "{{ dir }}/one", unsafe_writes: false}
- template: {src: hosts, dest: "{{ dir }}/three", unsafe_writes: "{{ omit }}"}`))
	if len(result.Warnings) != 1 || !strings.Contains(fmt.Sprint(result.Warnings), "unsafe_writes of file has no effect") {
		t.Errorf("got %q, want one warning about file", result.Warnings)
	}
}

func TestTemplateThatPrintsNothingIsTextOnlyWhereNullIsInvalid(t *testing.T) {
	l := newLab(t, "a")
	const nothing = `"{% if false %}x{% endif %}"`
	l.contains(l.apply(l.tasks(`copy: {dest: "{{ dir }}/f", content: `+nothing+"}")).Warnings, "prints nothing")
	l.expect(saidBy(l, "set_fact: {x: "+nothing+"}, debug: {var: x is none}")+fmt.Sprint(l.Warnings), "x is none: True[]")
}

func TestInnerModuleDefaultsReplaceOuterOnes(t *testing.T) {
	forEach(t, "a", map[string]example{
		"inherited":       {"debug: ", "outer"},
		"argument":        {"debug: {msg: own}", "own"},
		"omit":            {"debug: {msg: '{{ omit }}'}", "Hello world!"},
		"as a whole":      {"{debug: , module_defaults: {ansible.builtin.debug: {verbosity: 0}}}", "Hello world!"},
		"of other module": {"{debug: , module_defaults: {fail: {msg: inner}}}", "outer"},
	}, func(l *lab, task string) string {
		return saidBy(l, "{block: ["+task+"], module_defaults: {debug: {msg: outer}}}")
	})
}
