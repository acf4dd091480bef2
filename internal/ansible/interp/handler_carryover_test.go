package interp_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

// A run has failed between a change and its handler, and a later one runs the handler for it.

func TestPendingHandlerHasTheValuesOfItsRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ tasks, handlers, want string }{
		"condition":       {writeConf, `{name: restart, when: conf is changed, ` + echo("ran") + `}`, "ran"},
		"false condition": {writeConf, `{name: restart, when: conf is not changed, ` + echo("ran") + `}`, ""},
		"variable":        {writeConf, `{name: restart, vars: {due: "{{ conf.changed }}"}, when: due, ` + echo("ran") + `}`, "ran"},
		"other task":      {writeConf + `, {copy: {content: x, dest: "{{ dir }}/two"}, register: other}`, `{name: restart, when: other.changed, ` + echo("ran") + `}`, "ran"},
		"flag":            {writeConf + `, {set_fact: {due: true}, when: conf.changed}`, `{name: restart, when: due | default(false), ` + echo("ran") + `}`, "ran"},
		"output":          {`{shell: "test -e {{ dir }}/fixed || echo it is new", register: out, changed_when: out.stdout != '', notify: restart}`, `{name: restart, when: "'new' in out.stdout", ` + echo("ran") + `}`, "ran"},
		"items":           {writeBoth, `{name: restart, loop: "{{ conf.results }}", when: item.changed, ` + echo("{{ item.item }}") + `}`, "two"},
		"list":            {writeBoth + `, {set_fact: {due: "{{ conf.results | select('changed') | map(attribute='item') }}"}}`, `{name: restart, loop: "{{ due }}", ` + echo("{{ item }}") + `}`, "two"},
		"include":         {writeConf, `{name: restart, include_tasks: restart.yml}`, "included"},
		"chain":           {writeConf, `{name: restart, command: "true", notify: next}, {name: next, when: conf.changed, ` + echo("next") + `}`, "next"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/one", "x")
			l.write("restart.yml", `[{when: conf is changed, `+echo("included")+`}]`)
			site := l.play("\ntasks: [" + c.tasks + ", " + gate + "]\nhandlers: [" + c.handlers + "]")
			l.fails("gate", site)
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.check(site)
			if name != "output" && strings.HasSuffix(l.results(), "=planned") != (c.want != "") {
				t.Errorf("the check says %s", l.results())
			}
			l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
			l.expect(l.read("a/log")+l.records(), c.want)
		})
	}
}

// The first run fails for want of a file, which the second finds.
func TestWhatThisRunHasSetWins(t *testing.T) {
	t.Parallel()
	const (
		test    = `command: "test -e {{ dir }}/fixed", register: tested`
		lenient = `{` + test + `, failed_when: false, changed_when: false}`
		verify  = `{name: gate, ` + test + `, changed_when: false, listen: restart}`
	)
	reload := func(condition string) string {
		return `{name: reload, listen: restart, when: "` + condition + `", ` + echo("ran") + `}`
	}
	for name, c := range map[string]struct{ tasks, handlers, want string }{
		"handler":          {writeConf, verify + ", " + reload("tested is succeeded"), "ran"},
		"status":           {writeConf, verify + ", " + reload("tested.rc == 0 and conf.changed"), "ran"},
		"changing handler": {writeConf, `{name: gate, ` + test + `, listen: restart}, ` + reload("tested.rc == 0"), "ran"},
		"loop":             {writeConf, `{name: gate, ` + test + `, loop: [1, 2], listen: restart}, ` + reload("tested is succeeded"), "ran"},
		"include":          {writeConf, verify + `, {name: reload, listen: restart, include_tasks: reload.yml}`, "included"},
		"on failure":       {writeConf, verify + ", " + reload("tested is failed"), ""},
		"task":             {writeConf + ", " + lenient + ", " + gate, reload("tested.rc == 0"), "ran"},
		"ignored":          {writeConf + `, {` + test + `, ignore_errors: true}, ` + gate, reload("tested is succeeded"), "ran"},
		"stat":             {writeConf + `, {stat: {path: "{{ dir }}/fixed"}, register: found}, ` + gate, reload("found.stat.exists"), "ran"},
		"flag":             {writeConf + `, {` + test + `, failed_when: false}, set_fact: {fine: "{{ tested.rc == 0 }}"}, ` + gate, reload("fine and conf.changed"), "ran"},
		"argument":         {writeConf + ", " + lenient + ", " + gate, `{name: restart, ` + echo("status {{ tested.rc }}") + `}`, "status 0"},
		"set argument":     {writeConf + ", " + lenient + `, set_fact: {port: "{{ 80 + tested.rc }}"}, ` + gate, `{name: restart, ` + echo("port {{ port }}") + `}`, "port 80"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("reload.yml", `[{when: tested.rc == 0, `+echo("included")+`}]`)
			site := l.play("\ntasks: [" + c.tasks + "]\nhandlers: [" + c.handlers + "]")
			l.fails("gate", site)
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
			l.expect(l.read("a/log")+l.records(), c.want)
		})
	}
}

// The second run finds the configuration broken, and the third does not.
func TestPendingHandlerThatIsSkippedStaysPending(t *testing.T) {
	t.Parallel()
	const test = `{command: "test ! -e {{ dir }}/broken", register: tested, changed_when: false, ignore_errors: true}`
	guarded := `{name: restart, when: tested is succeeded, ` + echo("ran") + `}`
	for name, c := range map[string]struct {
		tasks, handler string
		again          bool
	}{
		"held":           {writeConf + ", " + test + ", " + gate, guarded, false},
		"notified again": {writeConf + ", " + test + ", " + gate, guarded, true},
		"not reached":    {writeConf + ", " + gate + ", " + test, guarded, false},
		"flag":           {writeConf + ", " + test + `, set_fact: {fine: "{{ tested.rc == 0 }}"}, ` + gate, `{name: restart, when: fine, ` + echo("ran") + `}`, false},
		"include":        {writeConf + ", " + test + ", " + gate, `{name: restart, include_tasks: restart.yml}`, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("restart.yml", "["+guarded+"]")
			site := l.play("\ntasks: [" + c.tasks + "]\nhandlers: [" + c.handler + "]")
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.write("a/broken", "")
			if c.again {
				l.write("a/conf", "edited")
			}
			warnings := fmt.Sprint(l.apply(site).Warnings)
			l.expect(l.read("a/log"), "")
			if !strings.Contains(warnings, "stays pending") {
				t.Errorf("the warnings are %s", warnings)
			}
			l.must(os.Remove(filepath.Join(l.dir, "a/broken")))
			l.apply(site)
			l.expect(l.read("a/log")+l.records(), "ran")
		})
	}
}

func TestHostIsNotInSyncIfThePlayEndsBeforeAPendingHandler(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"end_host", "end_play"} {
		t.Run(end, func(t *testing.T) {
			l := newLab(t, "a")
			handlers := "\nhandlers: [{name: restart, " + echo("ran") + "}]"
			whole := l.play("\ntasks: [" + writeConf + ", " + gate + "]" + handlers)
			l.fails("gate", whole)
			cut := l.play("\ntasks: [" + writeConf + ", meta: " + end + "]" + handlers)
			l.expect(string(l.check(cut).Drift()), string(report.DriftUnknown))
			warnings := fmt.Sprint(l.apply(cut).Warnings)
			if !strings.Contains(warnings, "stays pending") || l.records() == "" {
				t.Errorf("the warnings are %s, and the records %q", warnings, l.records())
			}
		})
	}
}

func TestPendingHandlerThatIsNotifiedAgainRunsOnce(t *testing.T) {
	l := newLab(t, "a")
	site := l.play("\ntasks: [" + writeConf + ", " + gate + "]\nhandlers: [{name: restart, when: conf.changed, " + echo("ran") + "}]")
	l.fails("gate", site)
	l.write("a/conf", "edited")
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "ran")
}

func TestPendingHandlerTakesTheProjectAsItIsNow(t *testing.T) {
	l := newLab(t, "a")
	body := "\ntasks: [" + writeConf + "]\nhandlers: [{name: restart, shell: 'test {{ unit }} = web && echo {{ unit }} >>{{ dir }}/log'}]"
	l.fails("restart", l.play("\nvars: {unit: wbe}"+body))
	l.apply(l.play("\nvars: {unit: web}" + body))
	l.expect(l.read("a/log")+l.records(), "web")
}

func TestPendingHandlerWithoutItsVariableDoesNotBlockLaterRuns(t *testing.T) {
	t.Parallel()
	for _, remount := range []string{
		`shell: "echo {{ item }} >>{{ dir }}/log", loop: "{{ points }}"`,
		`shell: "echo {{ points[0] }} >>{{ dir }}/log"`,
	} {
		t.Run(remount, func(t *testing.T) {
			l := newLab(t, "a")
			body := `
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: [remount, restart], register: conf}
- {set_fact: {points: ["{{ 's' ~ 'hm' }}"]}, when: conf is changed}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, ` + remount + `}
- {name: restart, shell: "echo restart >>{{ dir }}/log"}`
			l.fails("gate", l.play(body))
			l.write("a/fixed", "")
			for _, run := range []func(...recipes.Recipe) result{l.check, l.apply, l.apply} {
				if got := fmt.Sprint(run(l.play(body)).Warnings); !strings.Contains(got, `"remount" pending`) || !strings.Contains(got, "points") {
					t.Errorf("the warnings do not name the handler and its variable: %s", got)
				}
			}
			l.expect(l.read("a/log"), "restart")
			l.extra(`{"points": ["given"]}`)
			l.apply(l.play(body))
			l.extra()
			if got := l.apply(l.play(body)).Warnings; len(got) > 0 {
				t.Errorf("the handler is still pending: %q", got)
			}
			l.expect(l.read("a/log"), "restart given")
		})
	}
}

func TestPendingLoopFailsOnceAnItemHasRun(t *testing.T) {
	l := newLab(t, "a")
	l.fails("point", leavePending(l, "loop: [{point: shm}, {}]"))
}

func TestLoopThatStaysPendingRunsNoItem(t *testing.T) {
	l := newLab(t, "a")
	if got := fmt.Sprint(l.apply(leavePending(l, "loop: [{}, {point: shm}]")).Warnings); !strings.Contains(got, `"remount" pending`) {
		t.Errorf("the warnings do not name the handler: %s", got)
	}
	l.expect(l.read("a/log"), "")
}

func TestPendingHandlerIgnoresErrors(t *testing.T) {
	l := newLab(t, "a")
	book := leavePending(l, "ignore_errors: true")
	for range 2 {
		if got := l.apply(book).Warnings; len(got) > 0 {
			t.Errorf("the handler is still pending: %q", got)
		}
	}
}

func TestPendingIncludeFailsWithoutItsVariable(t *testing.T) {
	l := newLab(t, "a")
	l.write("remount.yml", `[{shell: "echo {{ point }} >>{{ dir }}/log"}]`)
	body := `
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: remount}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, include_tasks: remount.yml}`
	l.fails("gate", l.play(body))
	l.write("a/fixed", "")
	l.fails("point", l.play(body))
	l.apply(l.play("\nvars: {point: given}" + body))
	l.expect(l.read("a/log"), "given")
}

func TestChainEndsAtAFailedItemOfAPendingHandler(t *testing.T) {
	l := newLab(t, "a")
	l.fails("point", leavePending(l, `loop: [{point: first}, {}, {point: never}], register: r, when: "item.get('point') != 'never' or r is not failed"`))
	l.expect(l.read("a/log"), "first")
}

// leavePending fails a run that notifies a handler with these keywords, and returns the play.
func leavePending(l *lab, keywords string) recipes.Recipe {
	book := l.play(`
tasks:
- {copy: {content: new, dest: "{{ dir }}/conf"}, notify: remount}
- {name: gate, command: "test -e {{ dir }}/fixed"}
handlers:
- {name: remount, shell: "echo {{ item.point }} >>{{ dir }}/log", ` + keywords + `}`)
	l.fails("gate", book)
	l.write("a/fixed", "")
	l.write("a/log", "")
	return book
}

func TestPendingValuesOfSeveralRunsAddUp(t *testing.T) {
	l := newLab(t, "a")
	site := l.play("\ntasks: [" + writeBoth + ", " + gate + `]
handlers: [{name: restart, loop: "{{ conf.results }}", when: item.changed, ` + echo("{{ item.item }}") + `}]`)
	l.write("a/two", "x")
	l.fails("gate", site)
	l.write("a/two", "edited")
	l.fails("gate", site)
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "one two")
}

func TestPendingHandlerAndExtraVariables(t *testing.T) {
	t.Parallel()
	const pending = "pending"
	for name, c := range map[string]struct{ first, second, want string }{
		"other instance":   {"inst=two", "inst=three", pending},
		"default instance": {"inst=two", "unused=1", pending},
		"given instance":   {"unused=1", "inst=two", pending},
		"same instance":    {"inst=two", "inst=two", "two"},
		"forbidden":        {"unused=1", "allowed=false", pending},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			site := l.play("\nvars: {inst: one, allowed: true}\ntasks: [" + writeConf + ", " + gate + "]\nhandlers: [{name: restart, when: allowed | bool, " + echo("{{ inst }}") + "}]")
			l.extra(c.first)
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.extra(c.second)
			warnings := fmt.Sprint(l.apply(site).Warnings)
			if c.want != pending {
				l.expect(l.read("a/log")+l.records()+warnings, c.want+"[]")
				return
			}
			l.expect(l.read("a/log"), "")
			if !strings.Contains(warnings, pending) {
				t.Errorf("the warnings are %s", warnings)
			}
			l.extra(c.first)
			l.apply(site)
			if l.read("a/log") == "" || l.records() != "" {
				t.Errorf("the first values have not completed it: %s", l.records())
			}
		})
	}
}

func TestHostIsNotInSyncWhileAHandlerIsPending(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]string{
		"renamed":   `{name: reload, listen: restart, command: "true"}`,
		"uncounted": `{name: restart, when: not paused, command: "true", changed_when: false}`,
		"ruled out": `{name: restart, when: paused, command: "true"}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			tasks := "\nvars: {paused: false}\ntasks: [" + writeConf + ", " + gate + "]\nhandlers: "
			l.fails("gate", l.play(tasks+`[{name: restart, when: not paused, command: "true"}]`))
			l.write("a/fixed", "")
			site := l.play(tasks + "[" + later + "]")
			l.expect(string(l.check(site).Drift()), string(report.DriftUnknown))
			clear(l.pending)
			l.expect(string(l.check(site).Drift()), string(report.InSync))
		})
	}
}
