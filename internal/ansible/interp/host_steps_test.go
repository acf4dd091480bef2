package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

func TestStepHasTheKeywordsOfItsTask(t *testing.T) {
	const write = "copy: {content: x, dest: '{{ dir }}/x'}"
	forEach(t, "a", map[string]example{
		"command":            {"command: echo", "chains"},
		"creates":            {"command: echo creates=/x", "chains guarded"},
		"edit":               {write, "chains edit"},
		"reader":             {"stat: {path: /x}", "value"},
		"no_log":             {"ping: , no_log: true", "hidden"},
		"diff":               {"ping: , diff: false", "terse"},
		"check_mode":         {"ping: , check_mode: true, notify: h", "dry"},
		"never changed":      {"ping: , changed_when: false, notify: h", "harmless"},
		"maybe changed":      {"ping: , changed_when: 1 > 2, notify: h", "notifies undecided"},
		"read-only":          {"command: echo, changed_when: false, check_mode: false", "chains harmless read-only"},
		"reply":              {"command: echo, changed_when: false, register: r", "chains harmless reply"},
		"guarded reply":      {"command: echo creates=/x, changed_when: false, register: r", "chains guarded harmless"},
		"repeated reply":     {"command: echo, changed_when: false, until: true", "chains harmless"},
		"timeout":            {"ping: , timeout: 5", "limited"},
		"async":              {"command: echo, async: 5", "limited"},
		"delegate":           {"ping: , delegate_to: localhost", "exclusive"},
		"optional delegate":  {"ping: , delegate_to: localhost, ignore_unreachable: true", "exclusive optional"},
		"ignore_unreachable": {"command: echo, ignore_unreachable: true", ""},
		"constant record":    {"command: echo, notify: h", "chains notifies"},
		"record with values": {"command: echo, notify: h, register: r", "notifies"},
		"record of a user":   {"command: echo, notify: h, become: true, become_user: app", "notifies"},
		"wait":               {"wait_for: {path: /x}", "awaits"},
		"other machine":      {"postgresql_db: {name: x, login_host: db.invalid}", "outbound"},
		"same machine":       {"postgresql_db: {name: x, login_host: 127.0.0.1}", ""},
	}, func(l *lab, task string) string {
		s := l.apply(l.play("\nignore_errors: true\nhandlers: [{name: h, debug: , when: r is defined}]\ntasks: [{" + task + "}]")).steps[0]
		return namesOf(map[string]bool{
			"chains": s.Chains, "guarded": s.Guarded, "hidden": s.Hidden, "terse": s.Terse, "dry": s.DryRun, "harmless": s.Harmless,
			"undecided": s.Undecided, "read-only": s.ReadOnly, "limited": s.Timeout > 0, "exclusive": s.Exclusive, "optional": s.Optional,
			"notifies": len(s.Notify) > 0, "edit": s.Ordering().Edit != nil, "reply": s.Ordering().ReadOnlyCommand, "handles": s.Handles,
			"value": s.Probing.Value, "awaits": s.Probing.Awaits, "outbound": s.Probing.Outbound,
		})
	})
}

// Saved plans hold these IDs.
func TestIDOfAStepIsItsPlaceInThePlay(t *testing.T) {
	l := newLab(t, "a")
	l.write("more.yml", "[ping: ]")
	l.modules = map[string]implementation{"stat": func(c *module.Call) (module.Result, error) {
		_, err := c.Do(pathTask{}, pathTask{})
		return nil, err
	}}
	l.apply(l.plays(`[{hosts: a, pre_tasks: [{ping: , loop: [1, 2]}], handlers: [{name: h, ping: }], post_tasks: [stat: {path: /x}],
  tasks: [{block: [ping: , fail: ], rescue: [ping: ], always: [{command: echo, notify: h}]}, {include_tasks: more.yml, loop: [1, 2]}]}]`))
	var ids []string
	for _, s := range l.steps {
		ids = append(ids, s.ID)
	}
	l.expect(strings.Join(ids, " "), "1.0 1.1.1[0] 1.1.1[1] 1.3.1.1.1 1.3.1.2.1 1.3.1.3.1 1.3.2.1.1 1.3.2.2.1 1.4.1.1 1.5.1 1.5.1[#1]")
	if !l.step("h").Handles || !l.verdict("h").Handler {
		t.Error("the handler counts as a task")
	}
	if l.step("Gathering").Probing.Value {
		t.Error("plays cannot share the probe of their facts")
	}
}

func TestStepSaysHowItIsOrderedAmongOtherHosts(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"alone":   {"serial: 1", "[] "},
		"linear":  {"strategy: linear", "[1 3 1] overlaps"},
		"free":    {"strategy: free", "[1 3 1] free overlaps"},
		"in step": {"max_fail_percentage: 10", "[1 3 1] lockstep overlaps"},
	}, func(l *lab, keyword string) string {
		o := l.apply(l.play("\n" + keyword + "\ntasks: [command: echo]")).steps[0].Ordering()
		return fmt.Sprint(o.Position, " ", namesOf(map[string]bool{"free": o.Free, "lockstep": o.Lockstep, "overlaps": o.Overlaps}))
	})
}

func TestEnvironmentsMerge(t *testing.T) {
	forEach(t, "a", map[string]example{
		"the inner one wins": {"ping: , environment: {B: task, C: 1}", "map[A:play B:task C:1]"},
		"template":           {`ping: , environment: "{{ {'A': none} }}"`, "map[A:None B:play]"},
		"HOME":               {"copy: {content: x, dest: /x}, environment: {HOME: /h}", "map[A:play B:play HOME:/h]"},
		"HOME and a tilde":   {"copy: {content: x, dest: ~/x}, environment: {HOME: /h}", "map[A:play B:play]"},
	}, func(l *lab, task string) string {
		return fmt.Sprint(environmentOf(l.check(l.play("\nenvironment: {A: play, B: play}\ntasks: [{" + task + "}]")).steps[0].Step))
	})
}

func TestOnlyTheGatheringOfFactsToleratesAnUndefinedEnvironment(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.plays("[{hosts: a, environment: {A: '{{ ansible_system }}', B: b}}]"))
	l.expect(fmt.Sprint(environmentOf(l.steps[0].Step)), "map[B:b]")
	l.failEach(map[string]string{
		"{ping: , environment: {A: '{{ typo }}'}}": "'typo' is undefined",
		"{ping: , environment: {'A;B': x}}":        "not the name of an environment variable",
	})
}

func TestAllScriptsOfATaskHaveItsEnvironment(t *testing.T) {
	l := newLab(t, "a")
	for keyword, want := range map[string]string{
		"environment: {COLOR: mauve}":             "mauve",
		"delegate_to: localhost":                  l.dir,
		"vars: {hrun_refuse_foreign_links: true}": string(hostfile.RefuseForeignLinks),
		"vars: {hrun_refuse_foreign_links: ture}": string(hostfile.RefuseForeignLinks),
	} {
		l.check(l.tasks("{copy: {content: x, dest: /x}, " + keyword + "}, {command: echo, " + keyword + "}, stat: {path: /y}"))
		task := l.step("copy").Task
		change, err := task.Plan(isAbsent)
		l.must(err)
		l.contains(task.Probe(), want, "look /x")
		l.contains(change.Steps[0].Do, want, "write")
		l.contains(change.Steps[0].Preview, want, "validate")
		declared, _ := effect.Of(task, "")
		l.contains(declared.Alters, "/x")
		l.expect(string(l.step("command").Task.Probe()+l.step("stat").Task.Probe()), "look /y")
	}
}

func TestModuleIsToldHowItIsCalled(t *testing.T) {
	l := newLab(t, "a")
	var told string
	l.modules = map[string]implementation{"ping": func(c *module.Call) (module.Result, error) {
		told = namesOf(map[string]bool{"diff": c.Diff, "kept": c.Kept, "direct": c.Direct, "dry": c.DryRun, "portable": c.Portable, "read-only": c.ReadOnly})
		return nil, nil
	}}
	for keywords, want := range map[string]string{
		"diff: true": "direct", "diff: true, register: r": "diff direct kept", "check_mode: true": "dry", "check_mode: false, changed_when: false": "direct",
	} {
		l.apply(l.tasks("{ping: , " + keywords + "}"))
		l.expect(told, want)
	}
	site := l.tasks("ping: ")
	l.check(site)
	l.expect(told, "")
	l.must(l.applyPlan(l.pinned(site), site))
	l.expect(told, "portable")
}
