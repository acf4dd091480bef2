package interp_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestHandlerIsRecordedBeforeTheChangeAndUntilItHasSucceeded(t *testing.T) {
	l := newLab(t, "a")
	site := l.play("\ntasks: [" + writeConf + "]" + restart)
	l.write("a/broken", "")
	l.fails("restart", site)
	marker := l.step("copy").Notify[0]
	l.expect(marker.Name+" by "+marker.Origin.Task, "restart by copy")
	if l.verdict("restart").Leftover != nil {
		t.Error("the handler counts as that of an earlier run")
	}
	l.fails("restart", site)
	l.expect(l.verdict("restart").Leftover.Name, "restart")
	l.must(os.Remove(l.dir + "/a/broken"))
	l.apply(site)
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "restart restart restart")
}

func TestHostRemovesARecordItselfOnlyIfOneExitStatusDecides(t *testing.T) {
	forEach(t, "a", map[string]example{
		"command":     {"command: echo", "1"},
		"loop":        {"command: echo, loop: [1]", "0"},
		"register":    {"command: echo, register: r", "0"},
		"failed_when": {"command: echo, failed_when: 1 > 2", "0"},
		"retries":     {"command: echo, retries: 1", "0"},
		"notify":      {"command: echo, notify: next", "0"},
		"module":      {"ping: ", "0"},
		"include":     {"include_tasks: inner.yml", "0"},
	}, func(l *lab, handler string) string {
		l.write("inner.yml", "[{name: restart, command: echo}]")
		l.apply(l.play("\ntasks: [" + writeConf + "]\nhandlers: [{name: restart, " + handler + "}, {name: next, debug: }]"))
		return fmt.Sprint(len(l.step("restart").Ordering().RemovesRecords), l.records())
	})
}

// Later releases must find the records by these names.
func TestRecordIsNamedAfterItsHandler(t *testing.T) {
	forEach(t, "a", map[string]example{
		"name":  {"handlers: [{name: go, ping: }]", "go"},
		"topic": {"handlers: [{listen: go, ping: }]", "ping for go"},
		"role":  {"roles: [r]", "r : go"},
		"long":  {"handlers: [{name: " + strings.Repeat("x", 65) + ", listen: go, ping: }]", "xxxxxxxxxxxxxxxx 9537c5fdf120482f"},
	}, func(l *lab, play string) string {
		l.write("roles/r/handlers/main.yml", "[{name: go, ping: }]")
		l.apply(l.play("\ntasks: [{command: echo, notify: go}]\n" + play))
		return l.step("command").Notify[0].Name
	})
}

func TestPartOfAPlayRunsNoPendingHandlerThatItDoesNotNotify(t *testing.T) {
	l := newLab(t, "a")
	l.pending["a"] = records{"restart": nil}
	site := l.play("\ntasks: [{name: last, ping: , tags: web}]" + restart)
	for _, filter := range []recipes.Filter{{Tags: []string{"web"}}, {SkipTags: []string{"db"}}} {
		l.filter = filter
		l.expect(l.apply(site).results(), "last=ok")
	}
	l.filter = recipes.Filter{}
	site.StartAt = "last"
	l.expect(l.apply(site).results(), "last=ok")
	site.StartAt = ""
	l.expect(l.apply(site).results(), "last=ok restart=changed")
}

// Each task is followed by a failure, so only the host can remember the handler.
func TestPendingHandlersFollowChangedWhen(t *testing.T) {
	t.Parallel()
	for task, want := range map[string]string{
		`command: "true", register: r, changed_when: "r.rc != 0"`: "",
		`command: "true", changed_when: false`:                    "",
		`command: "false", ignore_errors: true, changed_when: no`: "",
		`command: "true", register: r, changed_when: "r.rc == 0"`: "restart",
		`command: "false", failed_when: false`:                    "restart",
		`debug: {}, changed_when: true`:                           "restart",
		`command: "true", delegate_to: b`:                         "restart",
	} {
		t.Run(task, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.limit = "a"
			l.fails("Failed as requested", l.play("\ntasks:\n- {"+task+", notify: restart}\n- fail:"+restart))
			l.apply(l.play(restart))
			l.expect(l.read("a/log"), want)
		})
	}
}

func TestPendingHandlerStaysWithItsPlay(t *testing.T) {
	l := newLab(t, "a")
	site := l.plays(`
- hosts: a
  handlers: [{name: restart, shell: "echo first >>{{ dir }}/log"}]
- hosts: a
  tasks: [{copy: {content: new, dest: "{{ dir }}/conf"}, notify: restart}, {command: "test -e {{ dir }}/fixed"}]
  handlers: [{name: restart, shell: "echo second >>{{ dir }}/log"}]`)
	l.fails("command", site)
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log"), "second")
}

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
	t.Parallel()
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
		clear(l.pending)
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

func TestRecordHasNoTraceOfAVaultValue(t *testing.T) {
	t.Parallel()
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
			// The random directory may contain a short secret, and a variable with it would then count as one.
			withPath := strings.NewReplacer("{{ dir }}", filepath.Join(l.dir, "a")).Replace
			l.write("roles/instance/tasks/main.yml", withPath("["+writeConf+", "+gate+"]"))
			l.write("roles/instance/handlers/main.yml", withPath("[{name: restart, "+echo("{{ inst }} {{ word }} {{ longer }} {{ nested.list[0] | b64decode }} {{ out.stdout }}")+"}]"))
			var site playbook.Playbook
			var records []string
			for _, word := range words {
				sealed, err := ansiblevault.Encrypt(word, "key", []byte("salt"), "")
				if err != nil {
					t.Fatal(err)
				}
				site = l.play(fmt.Sprintf("\nvars: {sealed: !vault %q}", sealed) + tasks)
				l.write("a/conf", "")
				clear(l.pending)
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
		clear(l.pending)
		l.fails("gate", site)
		_, note, _ := strings.Cut(l.records(), "{")
		notes = append(notes, note)
	}
	l.expect(notes[0], notes[1])
	if notes[0] == "" || strings.Contains(notes[0], "visible") {
		t.Errorf("the note is %q", notes[0])
	}
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log"), "swordfish swordfish swordfish visible")
}

// The records are those of a release that wrote no notes.
func TestRecordsWithoutNotes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ record, play, want string }{
		"plain":     {"restart", "handlers: [{name: restart, " + echo("ran") + "}]", "ran"},
		"one use":   {"instance : restart {{ inst }}", "roles: [{role: instance, inst: two}]", "two"},
		"two uses":  {"instance : restart {{ inst }}", "roles: [{role: instance, inst: one}, {role: instance, inst: two}]", ""},
		"one name":  {"named : restart", "roles: [{role: named, inst: one}, {role: named, inst: two}]", "two"},
		"condition": {"restart", "tasks: [" + writeConf + "]\nhandlers: [{name: restart, when: conf.changed, " + echo("ran") + "}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			instanceRole(l, "restart {{ inst }}")
			l.write("roles/named/tasks/main.yml", `[{copy: {content: x, dest: "{{ dir }}/{{ inst }}"}, notify: restart}]`)
			l.write("roles/named/handlers/main.yml", `[{name: restart, `+echo("{{ inst }}")+`}]`)
			for _, file := range []string{"two", "conf", "fixed"} {
				l.write("a/"+file, "x")
			}
			l.pending["a"] = records{c.record: nil}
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
