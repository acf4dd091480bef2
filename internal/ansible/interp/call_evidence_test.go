package interp_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func conditionOf(v program.Verdict) string {
	if v.Condition == nil {
		return v.Message
	}
	text := v.Condition.Keyword + " " + v.Condition.Text
	for _, value := range v.Condition.Values {
		text += ", " + value.Text
	}
	return text
}

func TestVerdictHasTheConditionThatHasDecided(t *testing.T) {
	forEach(t, "a", map[string]example{
		"when":            {"ping: , when: [true, n > 7]", "when n > 7, 7"},
		"assert":          {"assert: {that: [true, n > 7]}", "assert n > 7, 7"},
		"failed_when":     {"ping: , failed_when: [n > 1, n < 9]", "failed_when (n > 1) and (n < 9), 7"},
		"until":           {"ping: , until: n > 7", "until n > 7, 7"},
		"no items":        {"ping: , loop: []", "the loop has no items"},
		"by the module":   {"debug: {verbosity: 1}", "Verbosity threshold not met."},
		"no_log":          {"ping: , when: n > 7, no_log: true", "the reason is hidden, because the task has no_log"},
		"a hidden result": {"ping: , when: quiet.rc > 7", "when quiet.rc > 7, (hidden by no_log)"},
		"a copy of one":   {"ping: , when: copied > 7", "when copied > 7, (hidden by no_log)"},
	}, func(l *lab, task string) string {
		l.apply(l.tasks("{command: echo, register: quiet, no_log: true}, set_fact: {copied: '{{ quiet.rc }}'}, " +
			"{name: task, vars: {n: 7}, ignore_errors: true, " + task + "}"))
		return conditionOf(l.verdict("task"))
	})
}

func TestVerdictHasTheCommandUnlessThatMayBeSecret(t *testing.T) {
	forEach(t, "a", map[string]example{
		"line":          {"shell: 'echo out; echo err >&2; exit 3'", "echo out; echo err >&2; exit 3|3|out|err"},
		"argv":          {"command: {argv: ['true', two words]}", "true 'two words'|0||"},
		"hidden result": {"command: 'true {{ quiet.rc }}'", "(hidden by no_log)|0||"},
		"password":      {"command: 'true {{ db_password }}', vars: {db_password: admin}", "true (secret)|0||"},
		"no_log":        {"command: echo, no_log: true", ""},
		"no command":    {"ping: ", ""},
	}, func(l *lab, task string) string {
		l.apply(l.tasks("{command: echo, register: quiet, no_log: true}, {name: task, ignore_errors: true, " + task + "}"))
		c := l.verdict("task").Command
		if c == nil {
			return ""
		}
		return fmt.Sprintf("%s|%d|%s|%s", c.Line, c.Status, c.Stdout, c.Stderr)
	})
}

func TestVerdictSaysWhereItsTaskIs(t *testing.T) {
	l := newLab(t, "a")
	place := l.write("roles/r/tasks/main.yml", "- {name: named, ping: }\n- fail: {msg: oops}") + ":2"
	l.fails("oops", l.play("\nroles: [r]"))
	v := l.verdict("r : fail")
	l.expect(fmt.Sprintf("%s %s %v", v.Place, v.Site.Place, v.Err), place+" "+place+" "+place+": oops")
	l.expect(fmt.Sprintf("%s %t %t", v.Site.Role, v.Site.Unnamed, l.verdict("r : named").Site.Unnamed), "r true false")
}

func TestDebugShowsACollectionAsYAML(t *testing.T) {
	forEach(t, "a", map[string]example{
		"message":  {"msg: [1, {a: true}]", "- 1\n- a: true\n"},
		"variable": {"var: group_names", "group_names:\n- ungrouped\n"},
		"secret":   {"msg: ['{{ db_password }}']", "- (secret)\n"},
		"text":     {"msg: x", ""},
	}, func(l *lab, arguments string) string {
		l.setVariables(`db_password: "it's: swordfish"`)
		return l.apply(l.tasks("debug: {" + arguments + "}")).verdicts[0].YAML
	})
}

func TestSkippedTaskShowsNoOutputAndRunsNoLookupInItsTitle(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.tasks(unknown + `{name: output, ping: , loop: "{{ out.stdout_lines }}", when: false}, {name: plain, ping: , loop: [x], when: false},
  {name: "{{ lookup('password', dir ~ '/made') }}", ping: , when: false}`))
	l.expect(l.verdict("output").Title+", "+l.verdict("plain").Title+l.read("a/made"), "output, plain (item=x)")
}
