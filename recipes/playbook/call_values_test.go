package playbook_test

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestLookupOfACallStartsAtItsGoFile(t *testing.T) {
	l := newSerialLab(t, "a")
	t.Chdir("..")
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "copy", `
			dest: "{{ dir }}/conf"
			content: "{{ lookup('file', 'call_values_test.go')[:7] }} {{ query('fileglob', 'call.g?') | length }}"`)
		return nil
	}))
	l.expect(l.read("a/conf"), "package 1")
}

func TestCallLeavesRoleNameAlone(t *testing.T) {
	l := newLab(t, "a")
	l.write("host_vars/a.yml", "role_name: admin")
	l.load()
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "shell", "echo {{ role_name }} >>{{ dir }}/log")
		return nil
	}))
	l.expect(l.read("a/log"), "admin")
}

func TestValuesThatAreNotTextGetAWarning(t *testing.T) {
	l := newLab(t, "a")
	for _, c := range []struct {
		value      any
		text, says string
	}{
		{[]uint8{51, 52}, "[51, 52]", "[]byte as a list"},
		{struct{ Key []byte }{[]byte("3")}, "{'key': [51]}", "[]byte as a list"},
		{map[string]any{"mac": net.HardwareAddr{1}}, "{'mac': [1]}", "net.HardwareAddr as a list"},
		{[]*url.Userinfo{url.User("ann")}, "[{}]", "url.Userinfo as a mapping"},
		{errors.New("failed"), "{}", "as a mapping"},
		{net.IPv4(10, 0, 0, 1), "10.0.0.1", ""},
		{struct{ Key []byte }{}, "{'key': []}", ""},
		{ownStringer{1}, "{'port': 1}", ""},
	} {
		l.apply(onAll(func(h *recipes.Host) error {
			playbook.Call(h, "copy", `{dest: "{{ dir }}/conf", content: "is {{ v }}"}`, vars.Named("v", c.value))
			return nil
		}))
		l.expect(l.read("a/conf"), "is "+c.text)
		if got := strings.Join(l.warnings(), "\n"); !strings.Contains(got, c.says) || c.says == "" && got != "" {
			t.Errorf("%T: got the warnings %q", c.value, got)
		}
	}
}

type ownStringer struct{ Port int }

func (ownStringer) String() string { return "server" }

func TestWhatTemplatesMakeOfNestedSecretsIsMasked(t *testing.T) {
	l := newLab(t, "a")
	secret := sh.NewSecret("zebra-stripes")
	source := l.write("t.j2", "{{ nested[0].key | reverse }}")
	for _, extra := range []string{"other=1", "nested=1"} {
		l.extra(extra)
		for _, nested := range []vars.Struct{
			vars.Named("nested", []struct{ Key sh.Secret }{{secret}}), vars.Named("nested", []map[string]any{{"key": secret}}),
		} {
			l.check(onAll(func(h *recipes.Host) error {
				playbook.Call(h, "template", `{src: `+source+`, dest: "{{ dir }}/call"}`, nested)
				playbook.Task(h, `template: {src: `+source+`, dest: "{{ dir }}/task"}`, nested)
				return nil
			}))
			var diffs []string
			for _, e := range l.events {
				if len(e.Steps) > 0 {
					diffs = append(diffs, e.Steps[0].Want)
				}
			}
			l.expect(strings.Join(diffs, " "), "(secret) (secret)")
		}
	}
}

func TestGoValuesOutrankExtraButNotMagicVariablesInATemplate(t *testing.T) {
	l := newLab(t, "a")
	source := l.write("t.j2", "{{ word }} {{ other }} {{ groups.all | join }}")
	l.extra("word=extra", "other=extra")
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "template", `{src: `+source+`, dest: "{{ dir }}/conf"}`, vars.Named("word", "go"), vars.Named("groups", "adm"))
		return nil
	}))
	l.expect(l.read("a/conf"), "go extra a")
	if got := l.warnings(); len(got) != 2 || !strings.Contains(got[0], "extra variable word") || !strings.Contains(got[1], "groups is Ansible's own variable") {
		t.Errorf("got the warnings %q", got)
	}
}

func TestScriptThatYAMLJoinsGetsAWarning(t *testing.T) {
	l := newLab(t, "a")
	for script, want := range map[string]bool{
		"\n\tset -e\n\ttrue\n": true, "|\n\t\n  set -e\n  true": false, ">\n  echo\n  a": false, "\n\techo\n": false, "\n\tcmd: echo\n\tchdir: /": false,
	} {
		l.check(onAll(func(h *recipes.Host) error {
			playbook.Call(h, "shell", script)
			return nil
		}))
		if got := strings.Contains(fmt.Sprint(l.warnings()), "joins the lines"); got != want {
			t.Errorf("%q: got the warnings %q", script, l.warnings())
		}
	}
}

func TestSecretOfACallStaysOutOfTheSystemLog(t *testing.T) {
	l := newLab(t, "a")
	l.write("library/call_logs", `#!/bin/sh
# WANT_JSON
path=$(sed 's/.*"path": *"\([^"]*\)".*/\1/' "$1")
if grep -q '"_ansible_no_log": *true' "$1"; then echo quiet; else echo logs; fi >>"$path"
echo '{"changed": true}'
`)
	l.useConfig("[defaults]\nlibrary = " + l.dir + "/library\n")
	l.apply(onAll(func(h *recipes.Host) error {
		playbook.Call(h, "call_logs", `{path: "{{ dir }}/log", value: "{{ v }}"}`, vars.Named("v", "public"))
		playbook.Call(h, "call_logs", `{path: "{{ dir }}/log", value: "{{ v }}"}`, vars.Named("v", sh.NewSecret("it's \"s3cret\"")))
		return nil
	}))
	l.expect(l.read("a/log"), "logs quiet")
}

func TestYAMLAsTheLoginUser(t *testing.T) {
	for _, user := range []string{"deploy", "root"} {
		l := newSerialLab(t, "a")
		l.write("hosts", fmt.Sprintf("a ansible_user=%s ansible_become_user=app dir=%s hrun_state=%[2]s/state", user, filepath.Join(l.dir, "a")))
		l.load()
		l.sudo(`export WHO=app; while [ "$1" != -- ]; do shift; done; shift; exec "$@"`)
		l.options.Dialers = transport.ByKind{inventory.SSH: l.options.Dialers[inventory.Local]}
		l.apply(onAll(func(h *recipes.Host) error {
			const who = `echo ${WHO-login} >>{{ dir }}/log`
			h.Become()
			restart := h.Handler("restart", scripted{"echo ${WHO-login} >>" + sh.Word(l.dir+"/a/log")})
			playbook.Call(h, "shell", who)
			playbook.Call(h, "shell", who).As(user)
			playbook.Task(h, "shell: "+who)
			playbook.Task(h, "shell: "+who).As(user).Notify(restart)
			playbook.Task(h, "shell: "+who+"\nbecome: false")
			return nil
		}))
		l.expect(l.read("a/log"), "app login app login login app")
	}
}

func TestCallAfterALocalChangeIsProvisional(t *testing.T) {
	l := newLab(t, "a")
	made := l.write("made", "one")
	site := func(text string) recipe {
		return func(p *recipes.Play) error {
			p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(file.Content{Path: made, Body: text})
				return nil
			}))
			return p.On("a", recipes.RoleFunc(func(h *recipes.Host) error {
				playbook.Call(h, "copy", `{dest: "{{ dir }}/conf", content: "{{ lookup('file', made) }}"}`, vars.Named("made", made))
				return nil
			}))
		}
	}
	l.apply(site("one"))
	for text, want := range map[string]int{"one": 0, "two": 1} {
		if got := l.check(site(text)).Hosts["a"].Provisional; got != want {
			t.Errorf("with %s, %d results are provisional", text, got)
		}
	}
}
