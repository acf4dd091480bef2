package playbook_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
)

// chains is simulated hosts that count the chains on host a. They have no clock that could end
// one, and no result is reported while one runs.
type chains struct {
	converged
	count   int
	running bool
}

func (c *chains) Apply(t simulation.Task, _ tasks.Change, _ []*recipes.Handler) error {
	if t.Host == "a" && !c.running {
		c.count, c.running = c.count+1, true
	}
	return nil
}

func (c *chains) Report(e report.Event) { c.running = c.running && e.Kind != report.Task }

// trips returns in how many round trips the commands of a play run.
func (l *lab) trips(body string) int {
	l.Helper()
	hosts := &chains{}
	play, err := recipes.Build(l.inv, nil, l.play(body))
	if err == nil {
		err = simulation.Run(l.Context(), play, hosts, false, hosts)
	}
	if err != nil {
		l.Fatal(err)
	}
	return hosts.count
}

func TestCommandsShareARoundTrip(t *testing.T) {
	const first = "\ntasks:\n- {file: {path: /srv, state: directory}}\n- {command: first, register: first, changed_when: false}\n"
	l := newLab(t, "a")
	for between, more := range map[string]int{
		`{command: x, loop: [1, 2, 3], failed_when: false}`:                                0,
		`{file: {path: /srv, state: directory}}`:                                           0,
		`{command: x, loop: "{{ missing }}", when: missing is defined}`:                    0,
		`{file: {path: /opt, state: directory}}`:                                           0,
		`{set_fact: {n: 1}}`:                                                               0,
		`{command: x, when: first is changed}`:                                             0,
		`{command: x, when: "false and first.stdout"}`:                                     0,
		`{block: [{shell: x}], always: [{raw: x}]}`:                                        0,
		`{command: "x {{ first.stdout }}"}`:                                                1,
		`{command: x, register: r, failed_when: r.rc > 1}`:                                 1,
		`{command: x, register: r, changed_when: r.rc == 0}`:                               1,
		`{command: x, register: r, until: r.rc == 0}`:                                      1,
		`{debug: {var: first.stdout}}`:                                                     1,
		`{set_fact: {n: "{{ 9 | random }}"}}`:                                              1,
		`{set_fact: {n: "{{ now() | string }}"}}`:                                          1,
		`{set_fact: {n: "{{ '/' is exists }}"}}`:                                           1,
		`{set_fact: {n: "{{ lookup('fileglob', '/none') }}"}}`:                             1,
		`{meta: flush_handlers}`:                                                           1,
		`{command: x, ignore_unreachable: true}`:                                           2,
		`{copy: {content: x, dest: /x}}`:                                                   0,
		`{set_fact: {n: "{{ ['/a'] | map('basename') | select('match', 'a') | first }}"}}`: 0,
		`{copy: {src: hosts, dest: /x}}`:                                                   1,
		`{template: {src: hosts, dest: /x}}`:                                               1,
		`{file: {path: /srv, state: directory}, delegate_to: localhost}`:                   1,
		`{set_fact: {n: 1}, delegate_to: localhost}`:                                       1,
		`{command: x, retries: 2}`:                                                         1,
		`{command: x, with_random_choice: [1, 2], when: false}`:                            1,
		`{set_fact: {n: "{{ first }}"}}`:                                                   1,
		`{debug: {var: first}}`:                                                            1,
		`{debug: {msg: "{{ [first] }}"}}`:                                                  1,
		`{systemd: {name: x, state: started}}`:                                             0,
		`{systemd: {name: x, state: started}, register: unit}`:                             1,
		`{wait_for: {timeout: 0}}`:                                                         1,
		`{command: x, loop: [1, 2], loop_control: {pause: 0}}`:                             2,
		`{command: x, loop: [1, 2], loop_control: {break_when: false}}`:                    2,
		`{command: x, become: true, become_user: nobody}`:                                  2,
		`{command: x, async: 9}`:                                                           2,
	} {
		if got, want := l.trips(first+"- "+between+"\n- {command: last}"), 1+more; got != want {
			t.Errorf("%s: %d round trips, want %d", between, got, want)
		}
	}
}

func TestOnlyLoopsOfCommandsAreChainedWhileHostsAreInStep(t *testing.T) {
	l := newLab(t, "a", "b")
	if got := l.trips("\ntasks: [{command: w}, {command: x, loop: [1, 2, 3]}, {command: y}]"); got != 3 {
		t.Errorf("%d round trips, want 3", got)
	}
}

func TestOnlyLoopsAreChainedForAnObserver(t *testing.T) {
	l := newLab(t, "a")
	ctx := observe.With(l.Context(), observe.Nothing{})
	var ran []string
	l.watch = func(e report.Event) {
		if e.Kind == report.Task {
			ran = append(ran, l.read("a/log"))
		}
	}
	if _, err := l.client().Apply(ctx, l.play(`
tasks:
- {shell: "echo w >>{{ dir }}/log"}
- {shell: "echo {{ item }} >>{{ dir }}/log", loop: [x]}
- {shell: "echo y >>{{ dir }}/log"}`)); err != nil {
		t.Fatal(err)
	}
	l.expect(strings.Join(ran, ", "), "w, w x, w x y")
}

func TestChainEndsAtHandlers(t *testing.T) {
	l := newLab(t, "a")
	if got := l.trips("\ntasks: [{command: x, notify: h}]\nhandlers: [{name: h, command: y}]"); got != 2 {
		t.Errorf("%d round trips, want 2", got)
	}
}

func TestChainRunsNoModuleThatReplacesACommand(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/shell", "#!/bin/sh\n. \"$1\"\necho own >>\"$chdir/log\"\necho '{\"changed\": true}'\n")
	l.apply(l.play(`
tasks:
- {name: first, command: "true"}
- {name: own, shell: {cmd: x, chdir: "{{ dir }}"}}`))
	l.expect(l.read("a/log"), "own")
	l.expect(l.results(), "first=changed own=changed")
}

// A play with ignore_unreachable chains nothing, so it gives the expected result of a chain.
func TestChainsChangeNoResult(t *testing.T) {
	t.Parallel()
	parts := []string{
		`{shell: "LOG"}`,
		`{shell: "LOG; echo out", register: r, changed_when: false}`,
		`{shell: "LOG; exit 1", register: r, ignore_errors: true}`,
		`{shell: "LOG; exit {{ item }}", loop: [0, 1, 0], failed_when: false, register: many}`,
		`{shell: "LOG; echo {{ item }}", loop: [a, b], notify: tell, register: many}`,
		`{shell: "LOG", when: r is defined and r is failed}`,
		`{shell: "LOG", when: many is defined and many is changed}`,
		`{shell: "LOG", when: "r is defined and r.stdout == 'out'"}`,
		`{shell: "LOG; touch {{ dir }}/flag", args: {creates: "{{ dir }}/flag"}}`,
		`{shell: "LOG; touch {{ dir }}/flag"}`,
		`{file: {path: "{{ dir }}/flag", state: absent}}`,
		`{stat: {path: "{{ dir }}/flag"}, register: flag}`,
		`{shell: "LOG", when: flag is defined and flag.stat.exists}`,
		`{block: [{shell: "LOG; exit {{ item }}", loop: [1, 0]}, {shell: "LOG"}], rescue: [{shell: "LOG"}], always: [{shell: "LOG"}]}`,
		`{block: [{shell: "LOG"}, {assert: {that: r is undefined}}, {shell: "LOG"}], rescue: []}`,
		`{import_role: {name: once, allow_duplicates: false}}`,
		`{include_tasks: more.yml, loop: [1, 2]}`,
		`{meta: flush_handlers}`,
		`{block: [{block: [{shell: "LOG; exit 1"}], always: [{shell: "LOG"}]}, {shell: "LOG"}], rescue: [{shell: "LOG"}]}`,
	}
	for _, seed := range soak.Sample[uint64](t, 4, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			l, random, n := newLab(t, "a"), rand.New(rand.NewPCG(seed, 0)), 0
			logging := func(text string) string {
				for ; strings.Contains(text, "LOG"); n++ {
					text = strings.Replace(text, "LOG", fmt.Sprintf("echo %d >>{{ dir }}/log", n), 1)
				}
				return text
			}
			l.write("roles/once/tasks/main.yml", logging(`[{shell: "LOG"}, {shell: "LOG"}]`))
			l.write("more.yml", logging(`[{shell: "LOG"}, {set_fact: {r: {stdout: "", failed: false}}}]`))
			body := "\nhandlers: [{name: tell, shell: \"LOG\"}]\ntasks:\n- {stat: {path: /none}}"
			for range 10 {
				body += "\n- " + parts[random.IntN(len(parts))]
			}
			body = logging(body)
			run := func(keyword string) string {
				l.apply(l.play("\ntasks: [{shell: 'rm -rf {{ dir }}/flag {{ dir }}/log {{ dir }}/state/owed'}]"))
				_, err := l.client().Apply(l.Context(), l.play("\nignore_errors: false"+keyword+body))
				return fmt.Sprint(l.read("a/log"), "\n", l.results(), "\n", err != nil)
			}
			if got, want := run(""), run("\nignore_unreachable: true"); got != want {
				t.Errorf("%s\nchained:\n%s\none by one:\n%s", body, got, want)
			}
		})
	}
}

func TestCanceledChainReportsWhatHasRun(t *testing.T) {
	l := newLab(t, "a")
	ctx, cancel := context.WithCancel(l.Context())
	defer cancel()
	site := l.play(`
tasks:
- {name: one, shell: "echo one >>{{ dir }}/log"}
- {name: two, shell: "echo two >>{{ dir }}/log"}
- {name: hang, shell: "while :; do echo hanging; sleep 0.1; done"}
- {name: never, shell: "echo never >>{{ dir }}/log"}`)
	l.watch = func(e report.Event) {
		if e.Kind == report.Progress && e.Task == "hang" {
			cancel()
		}
	}
	if _, err := l.client().Apply(ctx, site); err == nil {
		t.Error("the run has succeeded")
	}
	l.expect(l.read("a/log"), "one two")
	l.expect(l.results(), "one=changed two=changed hang=failed")
}

func TestNoCommandOfABrokenChainIsRepeated(t *testing.T) {
	l := newLab(t, "a")
	l.fails("a", l.play(`
tasks:
- {name: one, shell: "echo one >>{{ dir }}/log"}
- {name: two, raw: "echo two >>{{ dir }}/log; kill -9 0"}
- {name: three, shell: "echo three >>{{ dir }}/log"}`))
	l.expect(l.read("a/log"), "one two")
	if got := l.results(); !strings.HasPrefix(got, "one=changed two=failed") || strings.Contains(got, "three=changed") {
		t.Error(got)
	}
}

func TestLongCommandEndsItsChain(t *testing.T) {
	l := newLab(t, "a")
	var ran string
	l.watch = func(e report.Event) {
		if e.Kind == report.Task && e.Task == "long" {
			ran = l.read("a/log")
		}
	}
	l.apply(l.play(`
tasks:
- {name: long, shell: "sleep 4.1; echo long >>{{ dir }}/log"}
- {shell: "echo next >>{{ dir }}/log"}`))
	l.expect(ran, "long")
	l.expect(l.read("a/log"), "long next")
}

func TestUnknownValuesCostNoProbes(t *testing.T) {
	l := newLab(t, "a")
	l.write("templates/motd.j2", "{{ out.stdout }}")
	const first = `
tasks:
- {stat: {path: /none}, register: gone}
- {file: {path: "{{ dir }}/sub", state: directory, follow: "{{ gone.stat.exists | ternary(false, omit) }}"}}
- {command: "echo hello", register: out, changed_when: false}
- {template: {src: motd.j2, dest: "{{ dir }}/motd"}}`
	l.apply(l.play(first))
	if a := l.apply(l.play(first)).Hosts["a"]; a.Changed != 0 || a.Trips != 3 { // the lock, the probes, the command
		t.Errorf("%+v", a.Counts)
	}
	l.write("a/motd", "other")
	l.apply(l.play(first))
	l.expect(l.read("a/motd"), "hello")
}

func TestChainRunsNothingThatThePlayWouldNot(t *testing.T) {
	t.Parallel()
	const first, never = `{shell: "echo out; echo first >>{{ dir }}/log", register: r}`, `shell: "echo never >>{{ dir }}/log"`
	for name, tasks := range map[string]string{
		"failed block":      `{block: [{fail: }], always: [` + first + `]}, {` + never + `}`,
		"include result":    `{include_tasks: first.yml, register: r}, {` + never + `, when: r.rc is undefined}`,
		"role that has run": `{import_role: {name: once, allow_duplicates: false}}, {import_role: {name: once, allow_duplicates: false}}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("first.yml", "["+first+"]")
			l.write("roles/once/tasks/main.yml", "["+first+"]")
			_, _ = l.client().Apply(l.Context(), l.play("\ntasks: ["+tasks+"]")) // some of the plays fail
			l.expect(l.read("a/log"), "first")
		})
	}
}

func TestTitleMayUseTheOutputOfTheCommandBefore(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- {name: read, command: echo 7, register: version}
- {name: "deploy {{ version.stdout }}", command: "true"}`))
	l.expect(l.results(), "read=changed deploy 7=changed")
}
