package playbook_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// simulated returns a world with the hosts a and b, which are not the control node. Host a has some facts.
func (l *lab) simulated(site recipe) *recipestest.World {
	l.Helper()
	inv := recipestest.Inventory(l, "a\nb\n[all:vars]\ndir=/srv\nsettings=\"{'port': 80}\"\n")
	facts := recipes.Facts{"a": {"ansible_facts": `{"default_ipv4": {"address": "192.0.2.1"}}`}}
	return recipestest.Simulate(l, recipestest.BuildKnowing(l, facts, inv, site))
}

func onA(role recipes.RoleFunc) recipe {
	return func(p *recipes.Play) error { return p.On("a", role) }
}

// inYAML returns a role of tasks in which LAB stands for the lab's directory.
func (l *lab) inYAML(tasks ...string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, text := range tasks {
			playbook.Task(h, strings.ReplaceAll(text, "LAB", l.dir))
		}
		return nil
	}
}

// calls returns a role that is like that of inYAML, for a call.
func (l *lab) calls(module, args string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		playbook.Call(h, module, strings.ReplaceAll(args, "LAB", l.dir))
		return nil
	}
}

func TestSimulationFailsOnTheControlNodeAsARunDoes(t *testing.T) {
	from := func(source string) string { return `{src: ` + source + `, dest: "{{ dir }}/out"}` }
	for name, c := range map[string]struct{ module, args, want string }{
		"copy":            {"copy", from("missing"), "could not find"},
		"template":        {"template", from("missing"), "could not find"},
		"script":          {"script", `{cmd: "missing {{ dir }}"}`, "could not find"},
		"free form":       {"script", `missing now`, "could not find"},
		"guarded script":  {"script", `{cmd: missing, removes: "{{ dir }}/absent"}`, "could not find"},
		"unarchive":       {"unarchive", from("missing"), "could not find"},
		"assemble":        {"assemble", `{src: missing, dest: "{{ dir }}/out", remote_src: false}`, "could not find"},
		"synchronize":     {"synchronize", from("missing"), ""}, // the words depend on whether rsync is installed
		"uri":             {"uri", `{url: "http://127.0.0.1:1/", method: PUT, src: missing}`, "could not find"},
		"missing include": {"template", from("testdata/broken/include.j2"), "other.j2"},
		"missing lookup":  {"template", from("testdata/broken/lookup.j2"), "other.txt"},
		"fail":            {"fail", `{msg: on purpose}`, "on purpose"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			task := "{" + c.module + ": " + c.args + "}"
			handler := func(h *recipes.Host) error {
				text := strings.ReplaceAll("{name: later, "+task[1:], "LAB", l.dir)
				h.Task(file.Content{Path: l.dir + "/a/conf", Body: "x"}).Notify(playbook.Handler(h, text))
				return nil
			}
			for form, role := range map[string]recipes.RoleFunc{"Call": l.calls(c.module, c.args), "Task": l.inYAML(task), "Handler": handler} {
				l.fails(c.want, onA(role))
				if got := l.simulated(onA(role)).Apply(); !strings.Contains(got, ", failed") || !strings.Contains(got, c.want) {
					t.Errorf("%s: got:\n%s", form, got)
				}
			}
		})
	}
}

// converges expects a first run that makes the call with the dest /out, and a second that has no work.
func (l *lab) converges(site recipe) {
	l.Helper()
	world := l.simulated(site)
	for _, got := range []string{world.Check(), world.Apply()} {
		if strings.Contains(got, ", failed") || strings.Contains(got, ", rescued") || !strings.Contains(got, `"/out"`) {
			l.Errorf("first run:\n%s", got)
		}
	}
	if got := world.Check() + world.Apply(); got != "" {
		l.Errorf("second run:\n%s", got)
	}
}

// including returns a task that includes another from the lab's directory, whose files are then the recipe's own.
func (l *lab) including(task string) string {
	return "include_tasks: " + l.write("included.yml", "- "+task)
}

const renderSource = `template: {src: source, dest: /out}`

func TestSimulatedTemplateIsInvalid(t *testing.T) {
	testenv.NeedPrograms(t, "ansible-playbook")
	l := newLab(t)
	for source, want := range map[string]string{"{% if %}": "invalid template", "{{ dir | uper }}": "filter uper"} {
		l.write("source", source)
		got := l.simulated(onA(l.inYAML(l.including(renderSource)))).Apply()
		if !strings.Contains(got, ", failed") || !strings.Contains(got, want) {
			t.Errorf("%s: got:\n%s", source, got)
		}
	}
}

func TestSimulatedSourceMayComeFromADeployment(t *testing.T) {
	l := newLab(t)
	l.write("broken", "{% if %}")
	for _, args := range []string{
		`src: LAB/missing`,
		`src: LAB/broken`,
		`src: ../missing`,
		`src: "~/hrun-test-missing"`,
		`src: "{{ lookup('env', 'HRUN_TEST_UNSET') }}missing"`,
		`src: "{{ artifact | default('missing') }}"`,
		`src: "{{ ansible_default_ipv4.gateway | default('missing') }}"`,
	} {
		l.converges(onA(l.calls("template", "{dest: /out, "+args+"}")))
		l.converges(onA(l.inYAML("template: {dest: /out, " + args + "}")))
	}
	l.converges(onA(l.inYAML(`{copy: {src: missing, dest: /out}, when: artifact is not defined}`)))
	l.converges(onA(l.inYAML(`copy: {src: missing, dest: /out, remote_src: "{{ is_there | default(false) }}"}`)))
	l.converges(onA(l.inYAML(`unarchive: {src: missing, dest: /out, creates: /out/app}`)))
}

const vaulted = "$ANSIBLE_VAULT;1.1;AES256\n3030\n"

func TestSimulatedTemplateMayNeedWhatOnlyARunHas(t *testing.T) {
	for name, source := range map[string]string{
		"fact":                  "{{ ansible_hostname }}",
		"key of a fact":         "{{ ansible_default_ipv4.gateway }}",
		"fact of another host":  "{{ hostvars.b.ansible_hostname }}",
		"setting":               "{{ ansible_ssh_common_args }}",
		"environment":           "{{ lookup('env', 'HRUN_TEST_UNSET') | from_json }}",
		"command":               "{{ lookup('pipe', 'touch LAB/ran; exit 1') }}",
		"password":              "{{ lookup('password', 'LAB/ran') }}",
		"plugin":                "{{ 1 | not.installed.filter }}",
		"encrypted":             vaulted,
		"encrypted lookup":      "{{ lookup('file', 'LAB/secret') }}",
		"extra variable":        "{{ release }}",
		"group":                 "{{ groups.db }}",
		"key":                   "{{ settings.name }}",
		"mandatory fact":        "{{ ansible_default_ipv4.gateway | mandatory }}",
		"arithmetic":            "{{ 100 // (ansible_default_ipv4.mtu | default(0)) }}",
		"failing filter":        "{{ dir | from_json }}",
		"file elsewhere":        "{{ lookup('file', '~/hrun-test-missing') }}",
		"include elsewhere":     "{% include '/hrun-test-missing' %}",
		"file from environment": "{{ lookup('file', lookup('env', 'HRUN_TEST_UNSET') ~ 'ca.pem') }}",
		"file from variable":    "{{ lookup('file', certificate | default('ca.pem')) }}",
		"file after a fact":     "{% if ansible_default_ipv4.gateway is not defined %}{% include 'other.j2' %}{% endif %}",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.write("secret", vaulted)
			l.write("source", strings.ReplaceAll(source, "LAB", l.dir))
			l.converges(onA(l.calls("template", `{src: LAB/source, dest: /out}`)))
			l.converges(onA(l.inYAML(l.including(renderSource))))
			if _, err := os.Stat(l.dir + "/ran"); err == nil {
				t.Error("the lookup has run")
			}
		})
	}
}

func TestSimulatedSourceMayBeMadeByAnEarlierTask(t *testing.T) {
	const args = `{src: missing, dest: /out}`
	here := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	built := file.Content{Path: "/tmp/built", Body: "x"}
	l := newLab(t)
	for name, earlier := range map[string]recipe{
		"stage": func(p *recipes.Play) error {
			p.Stage("build", []inventory.Host{here}, recipes.RoleFunc(func(h *recipes.Host) error {
				h.Task(built)
				return nil
			}))
			return nil
		},
		"delegated step": onA(func(h *recipes.Host) error {
			changed := h.Task(file.Content{Path: "/etc/x", Body: "x"})
			h.Task(command.Run{Name: "make", Script: "make"}).On(here).IfChanged(changed)
			return nil
		}),
		"delegated call": onA(func(h *recipes.Host) error {
			playbook.Call(h, "file", `{path: /tmp/built, state: directory}`).On(here)
			return nil
		}),
		"call in a stage": func(p *recipes.Play) error {
			p.Stage("build", []inventory.Host{here}, l.calls("file", `{path: /tmp/built, state: directory}`))
			return nil
		},
		"fetch":       onA(l.calls("fetch", `{src: /x, dest: /tmp/built}`)),
		"pull":        onA(l.inYAML(`synchronize: {src: /x, dest: /tmp/built, mode: pull}`)),
		"delegate_to": onA(l.inYAML(`{command: make, delegate_to: localhost, changed_when: false}`)),
		"connection":  onA(l.inYAML(`{command: make, connection: local, changed_when: false}`)),
		"first run":   onA(l.inYAML(`{file: {path: /x, state: directory}, register: made}`, `{local_action: command make, when: made is changed}`)),
		"skipped":     onA(l.inYAML(`{command: "make {{ ansible_machine }}", delegate_to: localhost}`)),
		"include":     onA(l.inYAML(`include_tasks: "{{ ansible_os_family }}.yml"`)),
		"lookup":      onA(l.inYAML(`debug: {msg: "{{ lookup('pipe', 'make') }}"}`)),
	} {
		t.Run(name, func(t *testing.T) {
			l := &lab{T: t, dir: l.dir}
			for _, role := range []recipes.RoleFunc{l.calls("copy", args), l.inYAML("copy: " + args)} {
				l.converges(func(p *recipes.Play) error {
					err := earlier(p)
					p.Stage("send", p.Inventory.Hosts()[:1], role)
					return err
				})
			}
		})
	}
}

func TestSimulatedSourceIsNotMadeByOtherTasks(t *testing.T) {
	l := newLab(t)
	here := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	world := l.simulated(func(p *recipes.Play) error {
		err := p.On("a", l.inYAML(`command: make`, `synchronize: {src: LAB, dest: /x}`, `copy: {src: missing, dest: /out}`))
		p.Stage("later", []inventory.Host{here}, l.calls("command", "make clean"))
		return err
	})
	if got := world.Apply(); !strings.Contains(got, "copy, failed") {
		t.Errorf("got:\n%s", got)
	}
}

func TestSimulatedSourceMayBeMissingOnPurpose(t *testing.T) {
	const task = `copy: {src: missing, dest: /out}`
	l := newLab(t)
	for _, text := range []string{
		`{` + task + `, ignore_errors: true}`,
		`{` + task + `, failed_when: false}`,
		`{` + task + `, register: sent, failed_when: "sent is failed and 'could not find' not in sent.msg"}`,
		`{block: [{` + task + `}], rescue: [{debug: }]}`,
		`{block: [{` + task + `, when: false}, {file: {path: /out, state: directory}}]}`,
		`copy: {src: missing, dest: /out, remote_src: true}`,
		`assemble: {src: missing, dest: /out}`,
		`synchronize: {src: "rsync://mirror/x", dest: /out}`,
		`{synchronize: {src: missing, dest: /out}, delegate_to: b}`,
	} {
		l.converges(onA(l.inYAML(text)))
	}
	l.converges(onA(func(h *recipes.Host) error {
		playbook.Call(h, "copy", `{src: missing, dest: /out}`).IgnoreFailure()
		return nil
	}))
}

func TestSimulatedCallAsksForNoVaultPassword(t *testing.T) {
	l := newLab(t)
	sources := inventory.Sources{VaultPasswords: func() ([]inventory.Password, error) {
		t.Error("it has asked")
		return nil, nil
	}}
	const encrypted = `!vault "$ANSIBLE_VAULT;1.1;AES256\n3030"`
	inv, err := sources.Load(l.write("hosts.yml", "all: {hosts: {a: {ansible_become_password: "+encrypted+", token: "+encrypted+"}}}"))
	if err != nil {
		t.Fatal(err)
	}
	l.write("source", "{{ token }}")
	site := onA(l.calls("template", `{src: LAB/source, dest: /out}`))
	play := recipestest.BuildKnowing(t, recipes.Facts{"a": {"ansible_facts": "{}"}}, inv, site)
	if got := recipestest.Simulate(t, play).Apply(); strings.Contains(got, ", failed") {
		t.Errorf("got:\n%s", got)
	}
}
