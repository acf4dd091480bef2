package playbook_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// extra sets the values of -e for the next runs.
func (l *lab) extra(all ...string) {
	l.Helper()
	var err error
	l.inv, err = (inventory.Sources{Extra: all}).Load(filepath.Join(l.dir, "hosts"))
	if err != nil {
		l.Fatal(err)
	}
}

// records returns the content of the host's records of pending handlers, without the last line,
// which has the time.
func (l *lab) records() (text string) {
	files, _ := filepath.Glob(filepath.Join(l.dir, "a/state/owed/to-*"))
	for _, file := range files {
		content, _ := os.ReadFile(file)
		text += filepath.Base(file) + "\n" + string(content[:bytes.LastIndexByte(content, '\n')+1])
	}
	return text
}

const (
	gate      = `{name: gate, command: "test -e {{ dir }}/fixed", changed_when: false}`
	writeConf = `{copy: {content: x, dest: "{{ dir }}/conf"}, notify: restart, register: conf}`
	writeBoth = `{copy: {content: x, dest: "{{ dir }}/{{ item }}"}, loop: [one, two], notify: restart, register: conf}`
	logs      = `shell: "echo %s >>{{ dir }}/log"`
)

func echo(text string) string { return fmt.Sprintf(logs, text) }

// instanceRole writes a role that fails for the instance two. The file of one is in sync.
func instanceRole(l *lab, handler string) {
	l.write("a/one", "x")
	l.write("roles/instance/tasks/main.yml", `
- {copy: {content: x, dest: "{{ dir }}/{{ inst }}"}, notify: "`+handler+`"}
- {name: gate, command: "test {{ inst }} = one -o -e {{ dir }}/fixed", changed_when: false}
- meta: flush_handlers`)
	l.write("roles/instance/handlers/main.yml", `[{name: "`+handler+`", `+echo("{{ inst }}")+`}]`)
}

func TestPendingHandlerHasTheValuesOfItsRun(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/one", "x")
	site := l.play("\ntasks: [" + writeBoth + ", " + gate + `]
handlers: [{name: restart, loop: "{{ conf.results }}", when: item.changed, ` + echo("{{ item.item }}") + `}]`)
	l.fails("gate", site)
	l.fails("gate", site)
	l.write("a/fixed", "")
	l.check(site)
	if !strings.HasSuffix(l.results(), "=planned") {
		t.Errorf("the check says %s", l.results())
	}
	l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
	l.expect(l.read("a/log")+l.records(), "two")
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
		"notified again": {writeConf + ", " + test + ", " + gate, guarded, true},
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
			l.must(os.RemoveAll(filepath.Join(l.dir, "a/state/owed")))
			l.expect(string(l.check(site).Drift()), string(report.InSync))
		})
	}
}

func TestPendingValuesSurviveTheDeathOfTheShell(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks: [{shell: "touch {{ dir }}/done; kill -9 0", args: {creates: "{{ dir }}/done"}, notify: restart, register: conf}]
handlers: [{name: restart, when: conf is changed, ` + echo("ran") + `}]`)
	l.fails("a", site)
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "ran")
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
		"other instance": {"inst=two", "inst=three", pending},
		"same instance":  {"inst=two", "inst=two", "two"},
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

func TestFailedHandlerSaysThatAnEarlierRunHasLeftIt(t *testing.T) {
	l := newLab(t, "a")
	site := l.play("\ntasks: [" + writeConf + "]\nhandlers: [{name: restart, command: 'false'}]")
	for _, want := range []bool{false, true} {
		job, err := l.client().Prepare(t.Context(), site)
		if err != nil {
			t.Fatal(err)
		}
		var failed report.Event
		_, err = job.Apply(t.Context(), report.Func(func(e report.Event) {
			if e.Result == report.Failed {
				failed = e
			}
		}))
		if err == nil || (failed.Leftover != nil) != want || strings.HasSuffix(failed.Hint, "remove "+filepath.Join(l.dir, "a/state/owed/to-restart")) != want {
			t.Errorf("error %v, event %+v", err, failed)
		}
	}
}

func TestRecordHasNoTextAndNoTraceOfASecret(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks:
- {set_fact: {db_password: "{{ given }}", plain: visible}}
- {command: "echo {{ given }}", register: out, no_log: true}
- {set_fact: {quiet: "{{ given }}"}, no_log: true}
- ` + writeConf + "\n- " + gate + `
handlers: [{name: restart, ` + echo("{{ db_password }} {{ out.stdout }} {{ quiet }} {{ plain }}") + `}]
vars: {given: "{{ lookup('file', 'word') }}"}`)
	var notes []string
	for _, word := range []string{"hunter2", "swordfish"} {
		l.write("word", word)
		l.write("a/conf", "")
		_ = os.RemoveAll(filepath.Join(l.dir, "a/state/owed"))
		l.fails("gate", site)
		_, note, _ := strings.Cut(l.records(), "handler 1 ")
		notes = append(notes, note)
	}
	l.expect(notes[0], notes[1])
	if notes[0] == "" || strings.Contains(notes[0], "visible") {
		t.Errorf("the note is %q", notes[0])
	}
	if info, err := os.Stat(filepath.Join(l.dir, "a/state/owed/to-restart")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the record is not private: %v, %v", info, err)
	}
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log"), "swordfish swordfish swordfish visible")
}

// The records are those of a release that wrote no notes.
func TestRecordsWithoutNotes(t *testing.T) {
	t.Parallel()
	const content = "0e6f7c5e-6a3b-4d0c-9d55-1f0f3c1c2b7a 123456\n"
	for name, c := range map[string]struct{ file, play, want string }{
		"plain":     {"to-restart", "handlers: [{name: restart, " + echo("ran") + "}]", "ran"},
		"one use":   {"to-instance+%3A+restart+%7B%7B+inst+%7D%7D", "roles: [{role: instance, inst: two}]", "two"},
		"two uses":  {"to-instance+%3A+restart+%7B%7B+inst+%7D%7D", "roles: [{role: instance, inst: one}, {role: instance, inst: two}]", ""},
		"one name":  {"to-named+%3A+restart", "roles: [{role: named, inst: one}, {role: named, inst: two}]", "two"},
		"condition": {"to-restart", "tasks: [" + writeConf + "]\nhandlers: [{name: restart, when: conf.changed, " + echo("ran") + "}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			instanceRole(l, "restart {{ inst }}")
			l.write("roles/named/tasks/main.yml", `[{copy: {content: x, dest: "{{ dir }}/{{ inst }}"}, notify: restart}]`)
			l.write("roles/named/handlers/main.yml", `[{name: restart, `+echo("{{ inst }}")+`}]`)
			for _, file := range []string{"two", "conf", "fixed"} {
				l.write("a/"+file, "x")
			}
			l.write("a/state/owed/"+c.file, content)
			warnings := l.apply(l.play("\n" + c.play)).Warnings
			l.expect(l.read("a/log"), c.want)
			if (c.want == "") != (len(warnings) == 1) || (c.want == "") != (l.records() != "") {
				t.Errorf("warnings %q, records %q", warnings, l.records())
			}
			if name == "two uses" && !strings.Contains(fmt.Sprint(warnings), "does not say which use of the role") {
				t.Errorf("the warnings are %q", warnings)
			}
		})
	}
}
