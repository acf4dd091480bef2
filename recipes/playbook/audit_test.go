package playbook_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

func audit(script string) string {
	return fmt.Sprintf(`{shell: %q, register: r, changed_when: false, failed_when: r.rc > 1}`, script)
}

func TestAuditThatFindsNothingEndsNoChain(t *testing.T) {
	t.Parallel()
	const fix, last = `{shell: "echo {{ item }} >>{{ dir }}/log", loop: "{{ r.stdout_lines }}"}`, `{shell: "echo last >>{{ dir }}/log"}`
	for name, c := range map[string]struct {
		tasks, log string
		chains     int
	}{
		"nothing":       {audit("true") + ", " + fix, "last", 1},
		"later link":    {"{command: 'true'}, " + audit("true") + ", " + fix, "last", 1},
		"output":        {audit("echo found") + ", " + fix, "found last", 2},
		"NUL byte":      {audit(`printf '\0'`) + `, {shell: "echo found >>{{ dir }}/log", when: r.stdout | length > 0}`, "found last", 2},
		"error output":  {audit("echo found >&2") + `, {shell: "echo found >>{{ dir }}/log", when: r.stderr != ''}`, "found last", 2},
		"status":        {audit("exit 1") + `, {shell: "echo found >>{{ dir }}/log", when: r.rc == 1}`, "found last", 2},
		"time":          {audit("true") + `, {shell: "echo found >>{{ dir }}/log", when: r.delta != '0:00:00.000000'}`, "found last", 2},
		"needed later":  {`{command: echo found, register: r, changed_when: false}, {command: 'true'}, ` + fix, "found last", 2},
		"same as above": {`{shell: "echo 0; exit 1", loop: [1, 2, 3], register: r, changed_when: false, failed_when: r.rc > 1}`, "last", 3},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			a := l.apply(l.play("\ntasks: [" + c.tasks + ", " + last + "]")).Hosts["a"]
			l.expect(l.read("a/log"), c.log)
			if a.Trips != 1+c.chains { // with the lock
				t.Errorf("%d round trips, want %d", a.Trips, 1+c.chains)
			}
		})
	}
}

func TestNothingFollowsAnAuditThatFails(t *testing.T) {
	t.Parallel()
	for name, task := range map[string]string{
		"status":         audit("exit 2"),
		"as assumed":     `{command: "true", register: r, changed_when: false, failed_when: r.stdout == ''}`,
		"by its time":    `{command: "true", register: r, changed_when: false, failed_when: r.start | length > 0}`,
		"timeout":        `{command: sleep 600, register: r, changed_when: false, failed_when: r.rc != 0, timeout: 1}`,
		"another status": `{shell: "exit {{ item }}", loop: [1, 1, 1, 0], register: r, changed_when: false, failed_when: r.rc != 1}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.fails("audit", l.play("\ntasks: [{name: audit, "+task[1:]+`, {shell: "echo never >>{{ dir }}/log"}]`))
			l.expect(l.read("a/log"), "")
		})
	}
}

// A play with ignore_unreachable chains nothing, so it gives the expected result of a chain.
func TestSpeculatedRepliesChangeNoResult(t *testing.T) {
	t.Parallel()
	parts := []string{
		audit("LOG"), audit("LOG"), audit("LOG; cat {{ dir }}/flag"), audit("LOG; test -e {{ dir }}/flag"), audit("LOG; echo {{ round }}"),
		audit("LOG; exit {{ round // 4 }}"), audit("LOG; echo 0; exit {{ 1 - round // 4 }}"),
		`{raw: "LOG; echo", register: r, changed_when: false}`,
		`{command: {cmd: "test -e flag", chdir: "{{ dir if round < 4 else '/none' }}"}, register: r, changed_when: false, failed_when: false}`,
		`{shell: "LOG; exit {{ item }}", loop: [1, 1, 0, 0], register: r, changed_when: false, ignore_errors: true}`,
		`{block: [{shell: "LOG; exit {{ round % 2 }}", register: r, changed_when: false}, {shell: LOG}], rescue: [{shell: LOG}]}`,
		`{shell: LOG, loop: "{{ r.stdout_lines | default([]) }}"}`,
		`{shell: LOG, when: r.rc | default(0) == 0}`,
		`{shell: LOG, when: r.rc | default(0) == 1}`,
		`{shell: LOG, when: r is failed}`,
		`{shell: LOG, when: r.stderr | default('') == ''}`,
		`{shell: "LOG; echo x >{{ dir }}/flag", when: r.stdout | default('') == ''}`,
		`{file: {path: "{{ dir }}/flag", state: absent}}`,
		`{copy: {content: "{{ r.rc | default(9) }}", dest: "{{ dir }}/flag"}}`,
	}
	var seeds []uint64
	for seed := range uint64(30) {
		seeds = append(seeds, seed)
	}
	for _, seed := range soak.Sample(t, 2, seeds...) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			l, random, tasks := newLab(t, "a"), rand.New(rand.NewPCG(seed, 0)), ""
			for n := range 7 {
				tasks += "\n- " + strings.ReplaceAll(parts[random.IntN(len(parts))], "LOG", fmt.Sprintf("echo %d >>$LOG", n))
			}
			l.write("round.yml", tasks)
			run := func(keyword string) string {
				_, err := l.client().Apply(l.Context(), l.play(keyword+`
environment: {LOG: "{{ dir }}/log"}
tasks:
- {shell: "rm -f {{ dir }}/flag {{ dir }}/log", register: r}
- {include_tasks: round.yml, loop: [1, 2, 3, 4], loop_control: {loop_var: round}}`))
				return fmt.Sprint(l.read("a/log"), "\n", l.read("a/flag"), "\n", l.results(), "\n", err != nil)
			}
			if got, want := run(""), run("\nignore_unreachable: true"); got != want {
				t.Errorf("%s\nchained:\n%s\none by one:\n%s", tasks, got, want)
			}
		})
	}
}
