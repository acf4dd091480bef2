package playbook_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansiblevault"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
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

func TestPendingHandlerIsThatOfItsInstance(t *testing.T) {
	for name, c := range map[string]struct{ handler, play string }{
		"parameters": {"restart {{ inst }}", "roles: [{role: instance, inst: one}, {role: instance, inst: two}]"},
		"vars":       {"restart {{ inst }}", "roles: [{role: instance, vars: {inst: one}}, {role: instance, vars: {inst: two}}]"},
		"loop":       {"restart", "tasks: [{include_role: {name: instance}, loop: [one, two], loop_control: {loop_var: inst}}]"},
		"set_fact":   {"restart", "tasks: [set_fact: {inst: one}, include_role: {name: instance}, set_fact: {inst: two}, include_role: {name: instance}]"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			instanceRole(l, c.handler)
			site := l.play("\n" + c.play)
			l.fails("gate", site)
			l.write("a/fixed", "")
			l.expect(fmt.Sprint(l.apply(site).Warnings), "[]")
			l.expect(l.read("a/log")+l.records(), "two")
		})
	}
}

// A password neither shows in a record, nor keeps it from telling the instances apart.
func TestPendingHandlerOfAnInstanceWithAPassword(t *testing.T) {
	l := newLab(t, "a")
	sources := inventory.Sources{VaultPasswords: func() ([]inventory.Password, error) { return []inventory.Password{"key"}, nil }}
	var err error
	l.inv, err = sources.Load(filepath.Join(l.dir, "hosts"))
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := ansiblevault.Encrypt("swordfish", "key", []byte("salt"), "")
	if err != nil {
		t.Fatal(err)
	}
	l.write("a/one", "x")
	l.write("roles/instance/tasks/main.yml", `
- {copy: {content: x, dest: "{{ dir }}/{{ db.name }}"}, notify: restart}
- {name: gate, command: "test {{ db.name }} = one -o -e {{ dir }}/fixed", changed_when: false}
- meta: flush_handlers`)
	l.write("roles/instance/handlers/main.yml", `[{name: restart, `+echo("{{ db.name }} {{ copied | length }}")+`}]`)
	var site playbook.Playbook
	var records []string
	for _, password := range []string{"ab", "cd", fmt.Sprintf("!vault %q", sealed)} {
		site = l.play(strings.ReplaceAll(`
pre_tasks: [set_fact: {copied: {logins: [password: WORD]}}]
roles:
- {role: instance, db: {name: one, logins: [password: WORD]}}
- {role: instance, db: {name: two, logins: [password: WORD]}}`, "WORD", password))
		l.write("a/two", "")
		_ = os.RemoveAll(filepath.Join(l.dir, "a/state/owed"))
		l.fails("gate", site)
		file, rest, _ := strings.Cut(l.records(), "\n")
		_, note, _ := strings.Cut(rest, "{")
		records = append(records, file+note)
	}
	l.expect(records[0], records[1])
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "two 1")
}

func TestPendingHandlerHasTheValuesOfItsRun(t *testing.T) {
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

func TestHostIsNotInSyncWhileAHandlerIsPending(t *testing.T) {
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

func TestHostIsNotInSyncIfThePlayEndsBeforeAPendingHandler(t *testing.T) {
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

func TestPendingHandlerThatIsNotifiedAgainRunsOnce(t *testing.T) {
	l := newLab(t, "a")
	site := l.play("\ntasks: [" + writeConf + ", " + gate + "]\nhandlers: [{name: restart, when: conf.changed, " + echo("ran") + "}]")
	l.fails("gate", site)
	l.write("a/conf", "edited")
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "ran")
}

func TestPendingHandlerAndExtraVariables(t *testing.T) {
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

func TestPendingHandlerTakesTheProjectAsItIsNow(t *testing.T) {
	l := newLab(t, "a")
	body := "\ntasks: [" + writeConf + "]\nhandlers: [{name: restart, shell: 'test {{ unit }} = web && echo {{ unit }} >>{{ dir }}/log'}]"
	l.fails("restart", l.play("\nvars: {unit: wbe}"+body))
	l.apply(l.play("\nvars: {unit: web}" + body))
	l.expect(l.read("a/log")+l.records(), "web")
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
		_, note, _ := strings.Cut(l.records(), "{")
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

func TestRecordHasNoTraceOfAVaultValue(t *testing.T) {
	const tasks = `
tasks:
- {set_fact: {word: "{{ sealed }}", longer: "x{{ sealed }}", nested: {list: ["{{ sealed | b64encode }}"]}}}
- {command: "echo {{ sealed }}", register: out}
- {include_role: {name: instance}, vars: {inst: "{{ sealed }}"}}`
	for name, words := range map[string][]string{"text": {"hunter2", "swordfish"}, "short": {"ab", "cd"}, "number": {"17", "42"}} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			sources := inventory.Sources{VaultPasswords: func() ([]inventory.Password, error) { return []inventory.Password{"key"}, nil }}
			var err error
			l.inv, err = sources.Load(filepath.Join(l.dir, "hosts"))
			if err != nil {
				t.Fatal(err)
			}
			l.write("roles/instance/tasks/main.yml", "["+writeConf+", "+gate+"]")
			l.write("roles/instance/handlers/main.yml", "[{name: restart, "+echo("{{ inst }} {{ word }} {{ longer }} {{ nested.list[0] | b64decode }} {{ out.stdout }}")+"}]")
			var site playbook.Playbook
			var records []string
			for _, word := range words {
				sealed, err := ansiblevault.Encrypt(word, "key", []byte("salt"), "")
				if err != nil {
					t.Fatal(err)
				}
				site = l.play(fmt.Sprintf("\nvars: {sealed: !vault %q}", sealed) + tasks)
				l.write("a/conf", "")
				_ = os.RemoveAll(filepath.Join(l.dir, "a/state/owed"))
				l.fails("gate", site)
				file, rest, _ := strings.Cut(l.records(), "\n")
				_, note, _ := strings.Cut(rest, "{")
				records = append(records, file+note)
			}
			l.expect(records[0], records[1])
			if !strings.Contains(records[0], "longer") {
				t.Errorf("the record is %q", records[0])
			}
			l.write("a/fixed", "")
			l.apply(site)
			l.expect(l.read("a/log")+l.records(), strings.ReplaceAll("W W xW W W", "W", words[1]))
		})
	}
}

// The records are those of a release that wrote no notes.
func TestRecordsWithoutNotes(t *testing.T) {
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
