package playbook_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// migration fails while its release is locked.
func migration(dir, release string) command.Run {
	script := sh.Lines(sh.Cmd("test", "!", "-e", "locked"+release), sh.Cmd("echo", release)+" >>log")
	return command.Run{Name: "migrate", Script: script, Directory: dir}
}

func TestPendingWorkIsNotTakenByAnotherRelease(t *testing.T) {
	for name, site := range map[string]func(l *lab, release string) recipes.Recipe{
		"Go role": func(l *lab, release string) recipes.Recipe {
			return l.play("\nroles: [{role: app, app_port: " + release + "}]")
		},
		"Go role with a condition": func(l *lab, release string) recipes.Recipe {
			return l.play("\nvars: {wanted: true}\nroles: [{role: app, when: wanted, app_port: " + release + "}]")
		},
		"cause in YAML": func(l *lab, release string) recipes.Recipe {
			return recipe(func(p *recipes.Play) error {
				return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
					upload := playbook.Task(h, fmt.Sprintf("{name: upload %s, copy: {content: x, dest: %s/a/%[1]s}}", release, l.dir))
					h.Task(migration(l.dir+"/a", release)).IfChanged(upload)
					return nil
				}))
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
				release := fmt.Sprint(s.Port)
				upload := h.Task(file.Content{Path: s.Dir + "/" + release, Body: "x"})
				h.Task(migration(s.Dir, release)).IfChanged(upload)
				return nil
			})
			l.apply(site(l, "1"))
			l.write("a/locked2", "")
			l.fails("migrate", site(l, "2"))
			warnings := l.apply(site(l, "1")).Warnings
			if !strings.Contains(fmt.Sprint(warnings), "stays pending") {
				t.Errorf("the warnings are %q", warnings)
			}
			l.apply(site(l, "3"))
			l.expect(l.read("a/log"), "1 3")
			l.must(os.Remove(l.dir + "/a/locked2"))
			l.apply(site(l, "2"))
			l.expect(fmt.Sprint(l.apply(site(l, "2")).Warnings), "[]")
			l.expect(l.read("a/log"), "1 3 2")
		})
	}
}

func migrationScript(dir, release string) sh.Script {
	return sh.Cmd("cd", dir) + " && " + migration(dir, release).Script
}

func TestPendingHandlerOutlastsANamesake(t *testing.T) {
	inRecipe := func(add func(h *recipes.Host, dir, release string)) func(*lab, string) recipes.Recipe {
		return func(l *lab, release string) recipes.Recipe {
			return recipe(func(p *recipes.Play) error {
				return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
					add(h, l.dir+"/a", release)
					return nil
				}))
			})
		}
	}
	const upload = "{name: upload %s, copy: {content: x, dest: %s/%[1]s}, notify: migrate}"
	for name, site := range map[string]func(l *lab, release string) recipes.Recipe{
		"cause in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			h.Handler("migrate", command.Action{Script: migrationScript(dir, release)})
			playbook.Task(h, fmt.Sprintf(upload, release, dir))
		}),
		"handler in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			migrate := playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", migrationScript(dir, release)))
			h.DoThen(file.Content{Path: dir + "/" + release, Body: "x"}, migrate)
		}),
		"both in YAML": inRecipe(func(h *recipes.Host, dir, release string) {
			playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", migrationScript(dir, release)))
			playbook.Task(h, fmt.Sprintf(upload, release, dir))
		}),
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/locked1", "")
			l.fails("migrate", site(l, "1"))
			for range 2 {
				warnings := l.apply(site(l, "2")).Warnings
				if !strings.Contains(fmt.Sprint(warnings), "stays pending") {
					t.Errorf("the warnings are %q", warnings)
				}
			}
			l.must(os.Remove(l.dir + "/a/locked1"))
			l.apply(site(l, "1"))
			l.expect(fmt.Sprint(l.apply(site(l, "1")).Warnings), "[]")
			l.expect(l.read("a/log"), "2 1")
		})
	}
}

// The failed handler may have left the service down, so the earlier release must run its own.
func TestNamesakeInAGoRoleRunsAndKeepsTheOriginal(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		release := fmt.Sprint(s.Port)
		migrate := h.Handler("migrate", command.Action{Script: migrationScript(s.Dir, release)})
		h.DoThen(file.Content{Path: s.Dir + "/" + release, Body: "x"}, migrate)
		return nil
	})
	site := func(release string) recipes.Recipe {
		return l.play("\nroles: [{role: app, app_port: " + release + "}]")
	}
	l.write("a/locked1", "")
	l.fails("migrate", site("1"))
	l.must(os.Rename(l.dir+"/a/locked1", l.dir+"/a/locked2"))
	l.expect(fmt.Sprint(l.apply(site("1")).Warnings), "[]")
	l.fails("migrate", site("2"))
	warnings := l.apply(site("1")).Warnings
	if !strings.Contains(fmt.Sprint(warnings), "stays pending") {
		t.Errorf("the warnings are %q", warnings)
	}
	l.expect(l.read("a/log"), "1 1")
	l.must(os.Remove(l.dir + "/a/locked2"))
	l.apply(site("2"))
	l.expect(l.read("a/log")+l.records(), "1 1 2")
}

// playIn is like [lab.play], for another file.
func (l *lab) playIn(name, body string) recipes.Recipe {
	text := "- hosts: all\n  gather_facts: false" + strings.ReplaceAll(body, "\n", "\n  ") + "\n"
	return playbook.Playbook{Files: []string{l.write(name, text)}}
}

const (
	uploadWord  = `{copy: {content: x, dest: "{{ dir }}/{{ word }}"}, notify: migrate, register: upload}`
	migrateWord = `name: migrate, shell: "cd {{ dir }} && test ! -e locked{{ word }} && echo {{ word }} >>log"`
)

// wordSite returns a site whose handler logs a word, unless that is locked.
type wordSite func(l *lab, word string) recipes.Recipe

func wordInPlay(l *lab, word string) recipes.Recipe {
	return l.play("\nvars: {word: " + word + "}\ntasks: [" + uploadWord + "]\nhandlers: [{" + migrateWord + "}]")
}

func wordWithCondition(l *lab, word string) recipes.Recipe {
	body := "\ntasks: [" + uploadWord + "]\nhandlers: [{" + migrateWord + ", when: upload is changed}]"
	return l.play("\nvars: {word: " + word + "}" + strings.ReplaceAll(body, "upload", "upload_"+word))
}

func wordWithCommonCause(l *lab, word string) recipes.Recipe {
	const common = `{copy: {content: x, dest: "{{ dir }}/common"}, notify: migrate}`
	return l.playIn(word+".yml", "\nvars: {word: "+word+"}\ntasks: ["+common+"]\nhandlers: [{"+migrateWord+"}]")
}

func wordInRole(l *lab, word string) recipes.Recipe {
	l.write("roles/app/tasks/main.yml", "["+uploadWord+"]")
	l.write("roles/app/handlers/main.yml", "[{"+migrateWord+"}]")
	return l.play("\nvars: {word: " + word + "}\nroles: [app]")
}

func wordInGo(l *lab, word string) recipes.Recipe {
	return onAll(func(h *recipes.Host) error {
		line := fmt.Sprintf("cd %s/a && test ! -e locked%s && echo %[2]s >>log", l.dir, word)
		h.DoThen(file.Content{Path: l.dir + "/a/" + word, Body: "x"}, h.Handler("migrate", command.Exec{Line: line, Shell: "/bin/sh"}))
		return nil
	})
}

func wordInEmbeddedYAML(l *lab, text string) recipes.Recipe {
	return onAll(func(h *recipes.Host) error {
		h.DoThen(file.Content{Path: l.dir + "/a/" + text, Body: "x"}, playbook.Handler(h, "{"+migrateWord+"}", &word{Word: text}))
		return nil
	})
}

func wordAllInEmbeddedYAML(_ *lab, text string) recipes.Recipe {
	return onAll(func(h *recipes.Host) error {
		spelled := strings.NewReplacer("{{ word }}", text)
		playbook.Handler(h, spelled.Replace("{"+migrateWord+", when: upload_shop is changed}"))
		playbook.Task(h, spelled.Replace(strings.Replace(uploadWord, "upload", "upload_shop", 1)))
		return nil
	})
}

func (l *lab) leavePending(site wordSite, word string) {
	l.Helper()
	lock := l.write("a/locked"+word, "")
	l.fails("migrate", site(l, word))
	l.must(os.Remove(lock))
}

func TestPendingHandlerOutlastsANamesakeOfAnyKind(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ owner, namesake wordSite }{
		"recipe, then playbook": {wordInGo, wordInPlay},
		"playbook, then recipe": {wordWithCondition, wordInGo},
		"playbooks":             {wordInPlay, wordInPlay},
		"conditions":            {wordWithCondition, wordWithCondition},
		"common cause":          {wordWithCommonCause, wordWithCommonCause},
		"role":                  {wordInRole, wordInRole},
		"embedded handler":      {wordInEmbeddedYAML, wordInEmbeddedYAML},
		"embedded cause":        {wordAllInEmbeddedYAML, wordAllInEmbeddedYAML},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(c.owner, "shop")
			l.leavePending(c.namesake, "blog")
			for range 2 {
				warnings := l.apply(c.namesake(l, "blog")).Warnings
				if len(warnings) != 1 || !strings.Contains(warnings[0], "stays pending") {
					t.Errorf("the warnings are %q", warnings)
				}
			}
			l.expect(string(l.check(c.namesake(l, "blog")).Drift()), string(report.InSync))
			l.leavePending(c.owner, "shop")
			l.planAndApply(c.owner(l, "shop"))
			l.expect(l.read("a/log")+l.records(), "blog shop")
		})
	}
}

func TestPendingHandlerIsCompletedAfterAnEdit(t *testing.T) {
	t.Parallel()
	const tasks = "\nvars: {word: shop}\ntasks: [" + uploadWord + "]"
	in := func(name, body string) wordSite {
		return func(l *lab, _ string) recipes.Recipe { return l.playIn(name, body) }
	}
	fixed := tasks + "\nhandlers: [{name: migrate, " + echo("shop") + "}]"
	for name, c := range map[string]struct{ before, after wordSite }{
		"fixed":              {wordInPlay, in("site.yml", fixed)},
		"fixed and moved":    {wordInPlay, in("moved/site.yml", fixed)},
		"renamed":            {wordInPlay, in("other.yml", tasks+"\nhandlers: [{"+migrateWord+"}]")},
		"other playbook":     {wordInRole, in("other.yml", "\nvars: {word: shop}\nroles: [app]")},
		"converted":          {wordInPlay, wordInGo},
		"converted back":     {wordInGo, wordInPlay},
		"converted, as YAML": {wordWithCondition, wordAllInEmbeddedYAML},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(c.before, "shop")
			l.expect(fmt.Sprint(l.apply(c.after(l, "shop")).Warnings), "[]")
			l.expect(l.read("a/log")+l.records(), "shop")
		})
	}
}

func TestNamesakeInAPlaybookRunsAndLaterHandlersFollow(t *testing.T) {
	l := newLab(t, "a")
	site := func(l *lab, word string) recipes.Recipe {
		return l.play("\nvars: {word: " + word + "}\ntasks: [" + strings.Replace(uploadWord, "migrate", "[start, migrate]", 1) + "]\nhandlers: [{" +
			migrateWord + `}, {name: start, when: upload is changed, shell: "cd {{ dir }} && test ! -e broken && echo start >>log"}]`)
	}
	l.leavePending(site, "shop")
	l.apply(site(l, "blog"))
	broken := l.write("a/broken", "")
	l.fails("start", site(l, "shop"))
	l.must(os.Remove(broken))
	l.apply(site(l, "shop"))
	l.expect(l.read("a/log")+l.records(), "blog start shop start")
}

func TestPendingHandlerOutlastsANamesakeInAnEarlierPlay(t *testing.T) {
	l := newLab(t, "a")
	l.leavePending(wordInRole, "shop")
	const play = "\n- {hosts: all, gather_facts: false, vars: {word: %s}, roles: [app]}"
	l.planAndApply(l.plays(fmt.Sprintf(play+play, "blog", "shop")))
	l.expect(l.read("a/log")+l.records(), "blog shop")
}

func TestPendingHandlerOutlastsARescuedNotifier(t *testing.T) {
	l := newLab(t, "a")
	l.leavePending(wordInPlay, "shop")
	l.apply(l.play(`
vars: {word: shop}
tasks: [{block: [{command: "false", notify: migrate}], rescue: [{debug: }]}]
handlers: [{` + migrateWord + "}]"))
	l.expect(l.read("a/log")+l.records(), "shop")
}

func TestNamesakeFailsUnlessItCanWriteTheCopy(t *testing.T) {
	for name, namesake := range map[string]wordSite{"playbook": wordInPlay, "recipe": wordInGo} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(wordInGo, "shop")
			l.write("a/blog", "x")
			temporary := l.dir + "/a/state/owed/.new"
			l.must(os.Mkdir(temporary, 0o700))
			l.fails("pending handlers", namesake(l, "blog"))
			l.must(os.Remove(temporary))
			l.write("a/log", "")
			l.apply(wordInGo(l, "shop"))
			l.expect(l.read("a/log")+l.records(), "shop")
		})
	}
}

func TestPendingHandlerOutlastsTheConversionOfItsRole(t *testing.T) {
	l := newLab(t, "a")
	l.leavePending(wordInRole, "shop")
	l.must(os.RemoveAll(l.dir + "/roles/app"))
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.DoThen(file.Content{Path: s.Dir + "/shop", Body: "x"}, playbook.Handler(h, "{"+migrateWord+"}"))
		return nil
	})
	l.apply(l.play("\nvars: {word: shop}\nroles: [app]"))
	l.expect(l.read("a/log")+l.records(), "shop")
}

func TestNamesakeIsKnownByTheVariablesThatTasksSet(t *testing.T) {
	for name, tasks := range map[string]string{
		"set_fact":               "{set_fact: {word: WORD}}, " + uploadWord,
		"include_vars":           "{include_vars: WORD-vars.yml}, " + uploadWord,
		"after the notification": strings.Replace(uploadWord, "{{ word }}", "WORD", 1) + ", {set_fact: {word: WORD}}",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			site := func(l *lab, word string) recipes.Recipe {
				l.write(word+"-vars.yml", "word: "+word)
				return l.play("\nvars: {word: default}\ntasks: [" + strings.ReplaceAll(tasks, "WORD", word) + "]\nhandlers: [{" + migrateWord + "}]")
			}
			l.leavePending(site, "shop")
			l.apply(site(l, "blog"))
			l.apply(site(l, "shop"))
			l.expect(l.read("a/log")+l.records(), "blog shop")
		})
	}
}

const uploadCommon = `{copy: {content: x, dest: "{{ dir }}/common"}, notify: migrate}`

func TestNamesakeInAnotherPlayMayHaveOtherValues(t *testing.T) {
	const handlers = "\nhandlers: [{" + migrateWord + "}]"
	const common = "\ntasks: [" + uploadCommon + "]"
	for name, body := range map[string]string{
		"lookup":             `vars: {word: "{{ lookup('file', 'WORD.txt') }}"}` + common + handlers,
		"hostvars":           `vars: {word: "{{ hostvars.a.missing | default('WORD') }}"}` + common + handlers,
		"later set_fact":     "tasks: [" + uploadCommon + ", {set_fact: {word: WORD}}]" + handlers,
		"later include_vars": "vars: {word: default}\ntasks: [" + uploadCommon + ", {include_vars: WORD-vars.yml}]" + handlers,
		"no_log is off":      "no_log: false\nvars: {word: WORD}" + common + handlers,
		"module_defaults": "module_defaults: {ansible.builtin.shell: {stdin: WORD}}" + common +
			"\nhandlers: [{name: migrate, shell: 'cd {{ dir }} && read word && test ! -e locked$word && echo $word >>log'}]",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			site := func(l *lab, word string) recipes.Recipe {
				l.write(word+".txt", word)
				l.write(word+"-vars.yml", "word: "+word)
				return l.playIn(word+".yml", "\n"+strings.ReplaceAll(body, "WORD", word))
			}
			l.leavePending(site, "shop")
			l.apply(site(l, "blog"))
			l.apply(site(l, "shop"))
			l.expect(l.read("a/log")+l.records(), "blog shop")
		})
	}
}

func TestRetryThatSkipsTasksLeavesNoCopy(t *testing.T) {
	const (
		first = `{copy: {content: x, dest: "{{ dir }}/first"}, register: first}`
		fact  = "{set_fact: {file: conf}}"
		cause = `{copy: {content: x, dest: "{{ dir }}/{{ file }}"}, notify: migrate}`
	)
	once := func(tasks string) string { return "{when: first is changed, block: [" + tasks + "]}" }
	for name, tasks := range map[string]string{
		"set_fact":               once(fact + ", " + cause),
		"the notifier before it": once(uploadCommon) + ", " + fact + ", " + cause,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			site := func(l *lab, word string) recipes.Recipe {
				handler := strings.ReplaceAll(migrateWord, "word", "item") + ", loop: [" + word + "]"
				return l.play("\ntasks: [" + first + ", " + tasks + "]\nhandlers: [{" + handler + "}]")
			}
			l.leavePending(site, "shop")
			l.apply(site(l, "shop"))
			l.expect(l.read("a/log")+l.records(), "shop")
		})
	}
}
