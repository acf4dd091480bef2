package playbook_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	stopIfLocked = `{name: migrate later, command: "test ! -e {{ dir }}/lockedshop"}`
	migrateAny   = `shell: "true {{ word }}"`
)

// expectCopy checks that the handler of shop outlasts that of blog, and that its own site then completes it.
func (l *lab) expectCopy(shop, blog wordSite) {
	l.Helper()
	l.leavePending(shop, "shop")
	l.apply(blog(l, "blog"))
	if l.records() == "" {
		l.Error("the pending handler is lost")
	}
	l.apply(shop(l, "shop"))
	l.expect(l.records(), "")
}

// withHandler returns a play in a directory of its own, which fails before its handler if shop is locked.
func withHandler(handler string) wordSite {
	return func(l *lab, word string) recipes.Recipe {
		l.write(word+"/run.sh", "#!/bin/sh\necho "+word)
		l.write(word+"/conf.j2", "{{ site }}")
		return l.playIn(word+"/"+word+".yml", "\nvars: {word: any, site: "+word+", db_password: secret-of-"+word+"}"+
			"\ntasks: ["+uploadCommon+", {command: 'echo {{ site }}', register: asked}, "+stopIfLocked+"]"+
			"\nhandlers: [{name: migrate, "+handler+"}]")
	}
}

func TestActionThatMayDifferIsNotTheSame(t *testing.T) {
	t.Parallel()
	for name, handler := range map[string]string{
		"script":     "script: run.sh",
		"template":   `template: {src: conf.j2, dest: "{{ dir }}/conf"}`,
		"lookup":     `debug: {msg: "{{ item }}"}, with_file: [run.sh]`,
		"condition":  migrateAny + ", when: site == 'shop'",
		"check_mode": migrateAny + `, check_mode: "{{ site == 'blog' }}"`,
		"result":     `shell: "true {{ asked.stdout | default('') }}"`,
		"secret":     `shell: "true {{ db_password }}"`,
		"no_log":     `shell: "true {{ site }}", no_log: true`,
	} {
		t.Run(name, func(t *testing.T) { newLab(t, "a").expectCopy(withHandler(handler), withHandler(handler)) })
	}
}

func TestActionInAnotherAccountIsNotTheSame(t *testing.T) {
	t.Parallel()
	for name, handlers := range map[string][2]string{
		"become":      {"debug: {}, become: true, become_user: shop", "debug: {}, become_user: shop"},
		"variable":    {"debug: {}", "debug: {}, vars: {ansible_become: true, ansible_become_user: blog}"},
		"remote_user": {"debug: {}, remote_user: shop", "debug: {}, remote_user: blog"},
	} {
		t.Run(name, func(t *testing.T) { newLab(t, "a").expectCopy(withHandler(handlers[0]), withHandler(handlers[1])) })
	}
}

func TestKnownActionIsTheSameInAnotherPlay(t *testing.T) {
	t.Parallel()
	for name, handler := range map[string]string{
		"loop":      `shell: "true {{ item.unit }}", loop: [{unit: "{{ word }}"}]`,
		"condition": migrateAny + ", when: [word == 'any', asked is changed]",
		"keywords":  migrateAny + `, ignore_errors: true, throttle: "{{ 1 if site == 'shop' else 2 }}"`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(withHandler(handler), "shop")
			l.apply(withHandler(handler)(l, "blog"))
			l.expect(l.records(), "")
		})
	}
}

func TestFixedScriptLeavesNoCopy(t *testing.T) {
	l := newLab(t, "a")
	l.leavePending(withHandler("script: run.sh"), "shop")
	site := withHandler("script: run.sh, become: false")(l, "shop")
	l.must(os.WriteFile(l.dir+"/shop/run.sh", []byte("#!/bin/sh\necho fixed >"+l.dir+"/a/log"), 0o600))
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "fixed")
}

func wordWithTags(l *lab, word string) recipes.Recipe {
	return onAll(func(h *recipes.Host) error {
		pin := map[string]sh.Secret{"PIN": sh.NewSecret("hunter2")}
		migrate := h.Handler("migrate", command.Action{Script: migrationScript(l.dir+"/a", word), SecretEnvironment: pin})
		playbook.Handler(h, `{name: note, copy: {content: x, dest: "{{ dir }}/note"}}`)
		for _, name := range []string{"one", "two"} {
			h.Task(file.Content{Path: l.dir + "/a/" + name}).Notify(migrate).Tags(name)
			playbook.Task(h, "{command: echo "+name+", notify: note}").Tags(name)
		}
		return nil
	})
}

func TestRetryWithOtherTagsLeavesNoCopy(t *testing.T) {
	l := newLab(t, "a")
	l.options.Filter.Tags = []string{"one"}
	site := wordWithTags(l, "shop")
	l.leavePending(func(*lab, string) recipes.Recipe { return site }, "shop")
	l.options.Filter.Tags = nil
	l.apply(site)
	l.expect(l.read("a/log")+l.records(), "shop")
}

func TestEmbeddedHandlerMayGetOtherValuesDuringTheRun(t *testing.T) {
	t.Parallel()
	site := func(tasks ...string) wordSite {
		return func(l *lab, text string) recipes.Recipe {
			l.write(text+".yml", "word: "+text)
			return onAll(func(h *recipes.Host) error {
				playbook.Handler(h, "{"+strings.ReplaceAll(migrateWord, "word", "word.stdout | default(word) | default('')")+"}")
				for _, task := range tasks {
					playbook.Task(h, strings.NewReplacer("WORD", text, "DIR", l.dir).Replace(task))
				}
				return nil
			})
		}
	}
	uploadOwn := strings.Replace(uploadWord, "{{ word }}", "WORD", 1)
	for name, site := range map[string]wordSite{
		"set_fact":               site("{name: choose, set_fact: {word: WORD}}", uploadOwn),
		"register":               site("{name: ask, command: echo WORD, register: word}", uploadOwn),
		"set_fact in target":     site("{name: choose, set_fact: {word: WORD}}", uploadWord),
		"include_vars in target": site("include_vars: DIR/WORD.yml", uploadWord),
	} {
		t.Run(name, func(t *testing.T) { newLab(t, "a").expectCopy(site, site) })
	}
	t.Run("the text of a playbook's", func(t *testing.T) {
		newLab(t, "a").expectCopy(wordInPlay, func(*lab, string) recipes.Recipe {
			return onAll(func(h *recipes.Host) error {
				playbook.Handler(h, "{"+migrateWord+"}")
				playbook.Task(h, "set_fact: {word: blog}")
				return nil
			})
		})
	})
}

func TestKeywordsOfAGoRoleBelongToItsAction(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		h.Handler("migrate", command.Action{Script: "test ! -e locked$WORD", Directory: s.Dir})
		playbook.Task(h, uploadCommon)
		return nil
	})
	site := func(l *lab, word string) recipes.Recipe {
		return l.playIn(word+".yml", "\nenvironment: {WORD: "+word+"}\nroles: [app]")
	}
	l.expectCopy(site, site)
}

func TestActionThatLooksAlikeIsNotTheSame(t *testing.T) {
	t.Parallel()
	for name, handlers := range map[string][2]string{
		"shell":             {"shell: true && true", "command: true && true"},
		"empty argument":    {"command: {argv: [echo, '']}", "command: {argv: [echo]}"},
		"empty template":    {`debug: {msg: "{{ word[:0] }}"}`, "debug: {}"},
		"empty environment": {"command: echo, environment: {PROXY: ''}", "command: echo"},
	} {
		t.Run(name, func(t *testing.T) { newLab(t, "a").expectCopy(withHandler(handlers[0]), withHandler(handlers[1])) })
	}
}

func TestConvertedActionIsTheSame(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		handler string
		action  command.Exec
	}{
		"quotes":       {"shell: echo 'a b'", command.Exec{Line: "echo 'a b'"}},
		"no shell":     {"command: echo $HOME", command.Exec{Line: "echo $HOME"}},
		"changed_when": {"command: echo, changed_when: true", command.Exec{Line: "echo"}},
		"keywords":     {"command: echo, any_errors_fatal: true, become_method: sudo", command.Exec{Line: "echo"}},
		"empty":        {"command: {argv: [echo, '']}, environment: {PROXY: ''}", command.Exec{Args: []string{"echo", ""}, Environment: map[string]string{"PROXY": ""}}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(withHandler(c.handler), "shop")
			l.apply(onAll(func(h *recipes.Host) error {
				h.DoThen(file.Content{Path: l.dir + "/a/common", Body: "x"}, h.Handler("migrate", c.action))
				return nil
			}))
			l.expect(l.records(), "")
		})
	}
}

// withRelease returns a play that uploads the release in word, and then has a role that includes variables.
func withRelease(handler string) wordSite {
	return func(l *lab, word string) recipes.Recipe {
		l.write("run.sh", "#!/bin/sh\n# {{ word }}")
		l.write("roles/db/vars/os.yml", "db: any")
		l.write("roles/db/tasks/main.yml", "[{include_vars: os.yml}]")
		return l.play("\nvars: {unit: app, word: " + word + "}\ntasks: [" + uploadWord + ", {import_role: {name: db}}, " + stopIfLocked + "]" +
			"\nhandlers: [{name: migrate, " + handler + "}]")
	}
}

func TestNextReleaseLeavesACopyOnlyIfItsActionMayDiffer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		handler  string
		wantCopy bool
	}{
		"variable": {`command: "echo {{ unit }}"`, false},
		"script":   {`script: run.sh`, false},
		"argument": {`script: "run.sh {{ word }}"`, true},
		"no_log":   {`command: "echo {{ word }}", no_log: true`, true},
		"template": {`template: {src: run.sh, dest: "{{ dir }}/conf"}`, true},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.leavePending(withRelease(c.handler), "shop")
			l.apply(withRelease(c.handler)(l, "blog"))
			if (l.records() != "") != c.wantCopy {
				t.Errorf("the markers are %q", l.records())
			}
		})
	}
}

func TestMarkerDoesNotDependOnThePasswordsOfALogin(t *testing.T) {
	l := newLab(t, "a")
	note := func(password string) string {
		l.must(os.RemoveAll(l.dir + "/a/common"))
		l.must(os.RemoveAll(l.dir + "/a/state/owed"))
		const login = "ansible_become_password: WORD-1, db_password: WORD-2, ansible_become_exe: 'wrap {{ db_password }}'"
		l.leavePending(withHandler("command: echo, become: true, vars: {"+strings.ReplaceAll(login, "WORD", password)+"}"), "shop")
		return regexp.MustCompile("handler 1 .*").FindStringSubmatch(l.records())[0]
	}
	l.expect(note("hunter"), note("gatherer"))
}
