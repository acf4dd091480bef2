package interp_test

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestChainEndsAtWhatALookaheadCannotRepeatExactly(t *testing.T) {
	const first = "\ntasks:\n- {file: {path: /srv, state: absent}}\n- {command: echo, register: first, changed_when: false}\n"
	l := newLab(t, "a")
	for between, more := range map[string]int{
		`{command: echo, loop: [1, 2, 3], failed_when: false}`:                             0,
		`{file: {path: /srv, state: absent}}`:                                              0,
		`{command: echo, loop: "{{ missing }}", when: missing is defined}`:                 0,
		`{file: {path: /opt, state: absent}}`:                                              0,
		`{set_fact: {n: 1}}`:                                                               0,
		`{command: echo, when: first is changed}`:                                          0,
		`{command: echo, when: "false and first.stdout"}`:                                  0,
		`{block: [{shell: echo}], always: [{raw: echo}]}`:                                  0,
		`{command: "echo {{ first.stdout }}"}`:                                             1,
		`{command: echo, register: r, failed_when: r.rc > 1}`:                              1,
		`{command: echo, register: r, changed_when: r.rc == 0}`:                            1,
		`{command: echo, register: r, until: r.rc == 0}`:                                   1,
		`{debug: {var: first.stdout}}`:                                                     1,
		`{set_fact: {n: "{{ 9 | random }}"}}`:                                              1,
		`{set_fact: {n: "{{ now() | string }}"}}`:                                          1,
		`{set_fact: {n: "{{ '/' is exists }}"}}`:                                           1,
		`{set_fact: {n: "{{ lookup('fileglob', '/none') }}"}}`:                             1,
		`{meta: flush_handlers}`:                                                           1,
		`{command: echo, ignore_unreachable: true}`:                                        2,
		`{copy: {content: "", dest: "{{ dir }}/log"}}`:                                     0,
		`{set_fact: {n: "{{ ['/a'] | map('basename') | select('match', 'a') | first }}"}}`: 0,
		`{copy: {src: a/log, dest: "{{ dir }}/log"}}`:                                      1,
		`{template: {src: a/log, dest: "{{ dir }}/log"}}`:                                  1,
		`{file: {path: /srv, state: absent}, delegate_to: localhost}`:                      1,
		`{set_fact: {n: 1}, delegate_to: localhost}`:                                       1,
		`{command: echo, retries: 2}`:                                                      1,
		`{command: echo, with_random_choice: [1, 2], when: false}`:                         1,
		`{set_fact: {n: "{{ first }}"}}`:                                                   1,
		`{debug: {var: first}}`:                                                            1,
		`{debug: {msg: "{{ [first] }}"}}`:                                                  1,
		`{systemd: {name: x, state: started}}`:                                             0,
		`{systemd: {name: x, state: started}, register: unit}`:                             1,
		`{wait_for: {timeout: 0}}`:                                                         1,
		`{command: echo, loop: [1, 2], loop_control: {pause: 0}}`:                          2,
		`{command: echo, loop: [1, 2], loop_control: {break_when: false}}`:                 2,
		`{command: echo, become: true, become_user: nobody}`:                               2,
		`{command: echo, async: 9}`:                                                        2,
	} {
		if got, want := l.apply(l.play(first+"- "+between+"\n- {command: echo}")).chains, 1+more; got != want {
			t.Errorf("%s: %d round trips, want %d", between, got, want)
		}
	}
}

func TestChainRunsNothingThatThePlayWouldNot(t *testing.T) {
	t.Parallel()
	const first, never = `{shell: "echo out; echo first >>{{ dir }}/log", register: r}`, `shell: "echo never >>{{ dir }}/log"`
	for name, tasks := range map[string]string{
		"failed block":      `{block: [{fail: }], always: [` + first + `]}, {` + never + `}`,
		"failed rescue":     `{block: [{fail: }], rescue: [{fail: }], always: [` + first + `]}, {` + never + `}`,
		"skipped loop":      first + `, {command: x, loop: "{{ r.stdout_lines }}", when: false, register: s}, {` + never + `, when: s.results is undefined}`,
		"invalid keyword":   first + `, {` + never + `, run_once: "{{ undefined_name }}"}`,
		"include result":    `{include_tasks: first.yml, register: r}, {` + never + `, when: r.rc is undefined}`,
		"role that has run": `{import_role: {name: once, allow_duplicates: false}}, {import_role: {name: once, allow_duplicates: false}}`,
		"broken loop":       `{shell: "echo {{ item }} >>{{ dir }}/log", loop: [first, never], register: r, loop_control: {break_when: r.rc == 0}}`,
		"loop result":       `{shell: "echo {{ item }} >>{{ dir }}/log", loop: [first], register: r}, {` + never + `, when: r is not changed}`,
		"unknown message":   first + `, {fail: {msg: "{{ r }}"}}, {` + never + `}`,
		"missing handler":   `{shell: "echo first >>{{ dir }}/log", notify: "{{ 'nobody' }}"}, {` + never + `}`,
		"templated action":  first + `, {action: "{{ 'group_by' }} key=web"}, {` + never + `, when: "'web' not in group_names"}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("first.yml", "["+first+"]")
			l.write("roles/once/tasks/main.yml", "["+first+"]")
			_, _ = l.try(applies, l.play("\ntasks: ["+tasks+"]")) // some of the plays fail
			l.expect(l.read("a/log"), "first")
		})
	}
}

// The driver fails the test if a lookahead is certain of a step that is not the next.
func TestLookaheadIsCertainOnlyOfWhatARandomPlayDoes(t *testing.T) {
	parts := []string{
		`{shell: echo}`,
		`{shell: "echo out", register: r, changed_when: false}`,
		`{shell: "exit 1", register: r, ignore_errors: true}`,
		`{shell: "exit {{ item }}", loop: [0, 1, 0], failed_when: false, register: many}`,
		`{shell: "echo {{ item }}", loop: [a, b], notify: tell, register: many}`,
		`{shell: echo, when: r is defined and r is failed}`,
		`{shell: echo, when: many is defined and many is changed}`,
		`{shell: echo, when: "r is defined and r.stdout == 'out'"}`,
		`{shell: "touch {{ dir }}/flag", args: {creates: "{{ dir }}/flag"}}`,
		`{shell: "touch {{ dir }}/flag"}`,
		`{file: {path: "{{ dir }}/flag", state: absent}}`,
		`{stat: {path: "{{ dir }}/flag"}, register: flag}`,
		`{shell: echo, when: flag is defined and flag.stat.exists}`,
		`{block: [{shell: "exit {{ item }}", loop: [1, 0]}, {shell: echo}], rescue: [{shell: echo}], always: [{shell: echo}]}`,
		`{block: [{shell: echo}, {assert: {that: r is undefined}}, {shell: echo}], rescue: []}`,
		`{import_role: {name: once, allow_duplicates: false}}`,
		`{include_tasks: more.yml, loop: [1, 2]}`,
		`{meta: flush_handlers}`,
		`{block: [{block: [{shell: "exit 1"}], always: [{shell: echo}]}, {shell: echo}], rescue: [{shell: echo}]}`,
	}
	l := newLab(t, "a")
	l.write("roles/once/tasks/main.yml", "[command: echo, command: echo]")
	l.write("more.yml", `[command: echo, set_fact: {r: {stdout: "", failed: false}}]`)
	changes, chains := 0, 0
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 0))
		body := "\nhandlers: [{name: tell, command: echo}]\ntasks:"
		for range 10 {
			body += "\n- " + parts[random.IntN(len(parts))]
		}
		r, _ := l.try(applies, l.play(body)) // some of the plays fail
		if t.Failed() {
			t.Fatal(body)
		}
		changes += len(slices.DeleteFunc(r.steps, func(s sentStep) bool { return !s.changes }))
		chains += r.chains
	}
	if chains >= changes {
		t.Errorf("%d changes have taken %d round trips, so the plays test nothing", changes, chains)
	}
}
