package interp_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

func TestMistakesInKeywordsFail(t *testing.T) {
	t.Parallel()
	for _, keyword := range []string{
		`run_once: "{{ typo }}"`, `throttle: "{{ typo }}"`, `tags: "{{ typo }}"`, `any_errors_fatal: "{{ typo }}"`,
		`delegate_facts: "{{ typo }}"`, `loop: [1], loop_control: {pause: "{{ typo }}"}`,
	} {
		t.Run(keyword[:4], func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.fails("'typo' is undefined", l.play("\ntasks: [{shell: 'echo ran >>{{ dir }}/log', "+keyword+"}]"))
			l.expect(l.read("a/log")+l.read("b/log"), "")
		})
	}
	t.Run("break_when", func(t *testing.T) {
		l := newLab(t, "a")
		l.fails("'typo' is undefined", l.play("\ntasks: [{shell: 'echo {{ item }} >>{{ dir }}/log', loop: [1, 2, 3], loop_control: {break_when: typo}}]"))
		l.expect(l.read("a/log"), "1")
	})
}

func TestOmittedKeywordIsInherited(t *testing.T) {
	l := newLab(t, "a")
	l.fails("second", l.play(`
ignore_errors: true
tasks:
- block: [{fail: {msg: first}, ignore_errors: "{{ unset | default(omit) }}"}]
  ignore_errors: "{{ omit }}"
- {fail: {msg: second}, ignore_errors: "{{ 1 > 2 }}"}`))
}

func TestCheckModeOfATaskLeavesNothingWaiting(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {shell: "echo never >>{{ dir }}/log", check_mode: true, register: dry}
- {copy: {content: x, dest: "{{ dir }}/conf"}, check_mode: true, register: conf}
- {shell: "echo ran >>{{ dir }}/log", when: [dry is skipped, dry.stdout | default("") == "", conf is changed]}`))
	l.expect(l.read("a/log")+l.read("a/conf"), "ran")
}

func TestRegisterAsAMapping(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- command: echo word
  register: {whole: _task.result, loud: _task.result.stdout | upper, lacking: _task.result.nothing}
  changed_when: loud != 'WORD'
- assert: {that: [whole.rc == 0, whole is not changed, loud == 'WORD', lacking is undefined]}`))
}

func TestResultHasTheKeysThatAnsibleAdds(t *testing.T) {
	show := func(task, expression string) string {
		return "{" + task + `, register: r, ignore_errors: true}, debug: {msg: "{{ ` + expression + ` }}"}`
	}
	forEach(t, "a", map[string]example{
		"success":                       {show("ping: ", "[r.changed, r.failed]"), "[False, False]"},
		"lines":                         {show("shell: 'echo x; echo y; echo z >&2'", "[r.stdout_lines, r.stderr_lines]"), "[['x', 'y'], ['z']]"},
		"skip":                          {show("ping: , when: [true, 1 > 2]", "[r.skipped, r.changed, r.false_condition]"), "[True, False, '1 > 2']"},
		"skip by a constant":            {show("ping: , when: false", "[r.false_condition]"), "[False]"},
		"excused failure":               {show("command: 'false', failed_when: false", "[r.failed, r.failed_when_result, r.rc]"), "[False, False, 1]"},
		"broken changed_when":           {show("ping: , changed_when: typo", "[r.failed, 'typo' in r.changed_when_result]"), "[True, True]"},
		"broken failed_when":            {show("ping: , failed_when: typo", "[r.failed, 'typo' in r.failed_when_result]"), "[True, True]"},
		"undefined argument":            {show("ping: {data: '{{ typo }}'}, failed_when: false", "[r.failed, 'typo' in r.exception]"), "[True, True]"},
		"timeout":                       {show("command: sleep 9, timeout: 2", "[r.timedout.period, r.msg]"), "[2, 'Timed out after 2 seconds']"},
		"polled job":                    {show("command: 'true', async: 9", "[r.started, r.finished, r.ansible_job_id[0], r.ansible_job_id in r.results_file]"), "[True, True, 'j', True]"},
		"no job":                        {show("command: 'true'", "r.finished is defined"), "False"},
		"false assertion":               {show("assert: {that: [true, 1 > 2]}", "[r.assertion, r.evaluated_to, r.msg]"), "['1 > 2', False, 'Assertion failed']"},
		"delimited condition":           {show("ping: , when: '{{ 1 == 1 }}'", "r.deprecations | length"), "1"},
		"condition by name":             {show("ping: , when: '{{ test }}', vars: {test: 1 == 1}", "r.deprecations is defined"), "False"},
		"statistics":                    {show("set_stats: {data: {n: 1}}", "r.ansible_stats"), "{'data': {'n': 1}, 'per_host': False, 'aggregate': True}"},
		"verbosity is too low":          {show("debug: {verbosity: 1}", "r.skipped"), "True"},
		"one second":                    {show("command: sleep 9, timeout: 1", "r.msg"), "Timed out after 1 second"},
		"plain failure":                 {show("command: 'false'", "[r.failed, r.timedout is defined]"), "[True, False]"},
		"no lines without text":         {show("ping: ", "r.stdout_lines is defined"), "False"},
		"no needless keys":              {show("ping: ", "r | list | sort"), "['changed', 'failed', 'ping']"},
		"delimited assertion":           {show("assert: {that: ['{{ 1 == 1 }}']}", "r.deprecations | length"), "1"},
		"delimited Boolean":             {show("ping: , when: '{{ test }}', vars: {test: true}", "r.deprecations | length"), "1"},
		"true assertion":                {show("assert: {that: true}", "r.msg"), "All assertions passed"},
		"failed_when sees changed_when": {show("ping: , changed_when: true, failed_when: r is changed", "[r.failed, r.failed_when_result]"), "[True, True]"},
		"a skip excuses the loop":       {show("ping: , loop: '{{ typo }}', when: false", "r.skipped"), "True"},
		"message of failed_when":        {show("ping: , failed_when: true", "r.msg is defined"), "True"},
		"all items":                     {show("ping: , loop: [1, 2], loop_control: {extended: true}", "r.results[0].ansible_loop.allitems"), "[1, 2]"},
		"plain item":                    {show("ping: , loop: [1], loop_control: {label: x}", "r.results[0] | list | sort"), "['ansible_loop_var', 'changed', 'failed', 'item', 'ping']"},
	}, saidBy)
}

func TestUntilRepeatsATask(t *testing.T) {
	forEach(t, "a", map[string]example{
		"three retries after five seconds by default": {"until: false", "x x x x, [5s 5s 5s], [3, True]"},
		"until it holds":                  {"until: r.stdout_lines | length == 2, delay: 1", "x x, [1s], [2, False]"},
		"not if it holds at once":         {"until: true", "x, [], [1, False]"},
		"as often as retries says":        {"until: false, retries: 1, delay: 2", "x x, [2s], [1, True]"},
		"retries alone await success":     {"retries: 5, delay: 1, failed_when: r.stdout_lines | length < 3", "x x x, [1s 1s], [3, False]"},
		"an error in until ends it":       {"until: typo", "x, [], [1, True]"},
		"not with zero retries":           {"until: false, retries: 0", "x, [], [1, True]"},
		"not after a failure if it holds": {"until: true, failed_when: true", "x, [], [1, True]"},
		"failed_when fails the last one":  {"until: false, retries: 1, failed_when: true", "x x, [5s], [1, True]"},
	}, func(l *lab, keywords string) string {
		l.apply(l.tasks(`{shell: "echo x >>{{ dir }}/log; cat {{ dir }}/log", register: r, ignore_errors: true, ` + keywords + `},
  debug: {msg: "{{ [r.attempts, r.failed] }}"}`))
		return fmt.Sprintf("%s, %v, %s", l.read("a/log"), l.pauses, l.said("a"))
	})
}

func TestFailedWhenHasTheLastWordOverUntil(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.tasks("{ping: , until: false, retries: 1, failed_when: false}"))
	l.expect(fmt.Sprint(l.verdict("ping").Tries), "2")
	l.fails("still false after 2 attempts", l.tasks("{ping: , until: false, retries: 1}"))
}

func TestOutputThatIsCutIsNeverRead(t *testing.T) {
	forEach(t, "a", map[string]example{
		"unread":       {"command: echo", "command=changed"},
		"register":     {"{command: echo, register: r, failed_when: false}", "command=failed"},
		"until":        {"{raw: echo, until: true}", "raw=failed"},
		"changed_when": {"{shell: echo, changed_when: 1 > 2}", "shell=failed"},
		"failed_when":  {"{shell: echo, failed_when: 1 > 2}", "shell=failed"},
		"script":       {"{script: hosts, register: r, failed_when: false}", "script=failed"},
		"failed":       {"{shell: 'false', register: r, failed_when: false}", "shell=failed"},
		"module":       {"ping: ", "ping=failed"},
	}, func(l *lab, tasks string) string {
		l.onStep = func(_ *program.Step, _ program.Lookahead, o *program.Outcome) error {
			o.Cut = true
			return nil
		}
		r, err := l.try(applies, l.tasks(tasks))
		l.contains(fmt.Sprint(err, r.Warnings), "16 MiB")
		return r.results()
	})
}

func TestRetrySeesTheResultOfTheAttemptBefore(t *testing.T) {
	l := newLab(t, "a")
	l.expect(saidBy(l, `{ping: {data: "{{ r.ping | default('') }}x"}, register: r, until: r.ping == 'xxx'}, debug: {var: r.attempts}`), "r.attempts: 3")
}
