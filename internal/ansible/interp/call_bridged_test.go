package interp_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// withTool gives the project some modules that need no Ansible. Each call returns the same result.
func (l *lab) withTool(result string, names ...string) {
	for _, name := range append(names, "tool") {
		l.write("library/"+name, "#!/bin/sh\n# WANT_JSON _ansible_check_mode\n")
	}
	l.onStep = func(s *program.Step, _ program.Lookahead, o *program.Outcome) error {
		if s.Bridged {
			o.Stdout = result + "\x00\n0" // no errors, and the exit status
		}
		return nil
	}
}

func TestCheckTakesTheWordOfABridgedModule(t *testing.T) {
	forEach(t, "a", map[string]example{
		"in sync": {`{}`, "tool=ok debug=ok; "},
		"change":  {`{"changed": true}`, "tool=planned debug=waiting h=ok; " + fmt.Sprint(effect.Mentioned, " /x, ", effect.Anything)},
		"skip":    {`{"skipped": true}`, "tool=waiting debug=waiting h=waiting; " + fmt.Sprint(effect.Mentioned, " /x, ", effect.Anything)},
		"failure": {`{"failed": true}`, "tool=waiting debug=waiting h=waiting; " + fmt.Sprint(effect.Mentioned, " /x, ", effect.Anything)},
	}, func(l *lab, result string) string {
		l.withTool(result)
		return afterUnknown(l, "{tool: {path: /x}, register: r, notify: h}, debug: {var: r.more}") + "; " + l.alterations()
	})
}

func TestBridgedModuleChangesNothingInACheck(t *testing.T) {
	l := newLab(t, "a")
	l.withTool("{}")
	told := func(r result) string {
		s := r.steps[0]
		inCheckMode := regexp.MustCompile(`"_ansible_check_mode": *true`).MatchString(string(s.Task.Probe()))
		return namesOf(map[string]bool{"changes": s.changes, "check": inCheckMode})
	}
	l.expect(told(l.apply(l.tasks("tool: "))), "changes")
	l.expect(told(l.apply(l.tasks("{tool: , check_mode: true}"))), "check")
	l.expect(told(l.check(l.tasks("{tool: , check_mode: false}"))), "check")
	l.expect(told(l.check(l.tasks("{tool: , changed_when: false}"))), "check")
	l.expect(told(l.check(l.tasks("{tool: , check_mode: false, changed_when: false}"))), "")
}

func TestBridgedModuleWaitsForThePathsThatItNames(t *testing.T) {
	l := newLab(t, "a")
	l.withTool("{}", "rack_facts")
	l.expect(afterUnknown(l, "copy: {content: x, dest: /d/x}, tool: {path: /e}, tool: {path: /d}"), "copy=planned tool=ok tool=waiting")
	l.expect(afterUnknown(l, "rack_facts: {x: '{{ out.rc }}'}, debug: {var: rack}")+l.alterations(), "rack_facts=waiting debug=waiting")
}

func TestModuleOfTheProjectReplacesHrunsOwn(t *testing.T) {
	l := newLab(t, "a")
	l.withTool(`{"changed": true, "ansible_facts": {"rack": 7}}`, "shell")
	l.expect(saidBy(l, "command: echo, "+echo("never")+", debug: {var: rack}")+l.read("a/log"), "rack: 7")
	if l.verdict("shell").Bridged == nil || l.step("shell").Chains {
		t.Error("the module counts as a command")
	}
}

func TestDigestOfABridgedCallHasAllButItsSecrets(t *testing.T) {
	l := newLab(t, "a", "b")
	l.withTool("{}")
	l.setVariables("{text: x, word: first, to: a, root: false}")
	site := l.tasks("{tool: {text: '{{ text }}', logins: [password: '{{ word }}']}, delegate_to: '{{ to }}', become: '{{ root }}'}")
	digest := func(extra string) string {
		l.extra(extra)
		return l.check(site).verdicts[0].Bridged.Digest
	}
	reviewed := digest("text=x")
	l.expect(digest("word=second"), reviewed)
	l.expect(l.secrets.Certain().Text("second"), "(secret)")
	for _, extra := range []string{"text=y", "to=b", "root=true"} {
		if digest(extra) == reviewed {
			t.Errorf("%s leaves the digest as it is", extra)
		}
	}
	l.write("library/tool", "#!/bin/sh\n# WANT_JSON _ansible_check_mode, edited\n")
	if digest("text=x") == reviewed {
		t.Error("the digest lacks the module's code")
	}
}

func TestWhatHrunLacksNeedsAnsible(t *testing.T) {
	l := newLab(t, "a")
	l.modules = map[string]implementation{"ping": func(c *module.Call) (module.Result, error) {
		if c.String("data") == "late" {
			_, _ = c.Do(pathTask{l.dir + "/made", isDirectory})
		}
		return nil, module.Unsupportedf("a rare case")
	}}
	l.failEach(map[string]string{
		`{ping: , failed_when: false}`:                  "a rare case; Ansible's own module needs ansible-core",
		`{action: "{{ 'pign' }}", failed_when: false}`:  "the module pign",
		`stat: "{{ {'path': '/x', 'odd': 1} }}"`:        `"odd"`,
		`{stat: {path: /x}, async: 9, poll: "{{ 0 }}"}`: "in the background",
	})
	if _, err := l.try(applies, l.tasks("ping: {data: late}")); err == nil || strings.Contains(err.Error(), "ansible-core") {
		t.Errorf("Ansible must not take over after a change, but the error is %v", err)
	}
}

func TestBridgedModuleShowsItsDifferencesOnRequest(t *testing.T) {
	l := newLab(t, "a")
	l.withTool(`{"changed": true, "diff": {"before": "old text", "after": "new text"}}`)
	l.apply(l.tasks("{tool: , diff: true}"))
	l.contains(l.verdict("tool").Bridged.Steps, "old text", "new text")
	l.apply(l.tasks("{tool: , diff: false}"))
	l.expect(fmt.Sprint(l.verdict("tool").Bridged.Steps), "[]")
}
