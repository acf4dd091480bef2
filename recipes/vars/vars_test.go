package vars_test

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type site struct {
	Name string
	Port int
}

type app struct {
	vars.Flat `prefix:"app_"`

	User, Home string
	Workers    int
	Debug      bool
	Limit      *int
	Timeout    time.Duration
	Listen     netip.Addr
	Env        map[string]string
	Sites      []site
	Password   sh.Secret `yaml:"db_password" hrun:"required"`
}

// fixture binds an app on the host a, and renders a template with it.
type fixture struct {
	variables string // of all hosts, in YAML's flow style
	template  string
	known     recipes.Facts
	listing   bool

	bound app
	text  string
}

func (f *fixture) Build(p *recipes.Play) error { return p.On("a", f) }

func (f *fixture) On(h *recipes.Host) error {
	f.bound = app{User: "shop", Workers: 2}
	if err := vars.Bind(h, &f.bound); err != nil {
		return fmt.Errorf("app: %w", err)
	}
	f.text = vars.Render(h, fstest.MapFS{
		"templates/t.j2":         {Data: []byte(f.template)},
		"templates/parts/end.j2": {Data: []byte("end of {{ app_user }}")},
	}, "t.j2", &f.bound)
	h.Do(file.Content{Path: "/etc/app", Body: f.text})
	if strings.Contains(f.text, "not rendered") && !f.listing {
		return errors.New("a consequence")
	}
	return nil
}

func (f *fixture) build(t *testing.T) (*recipes.Play, error) {
	t.Helper()
	ctx := t.Context()
	if f.listing {
		ctx = program.WithBuild(ctx, func(b *program.Build) { b.Listing = true })
	}
	inv := recipestest.Inventory(t, "all:\n  hosts: {a: , b: , c: , d: }\n  vars: {"+f.variables+"}\n")
	return recipes.BuildContext(ctx, f.known, inv, nil, f)
}

func TestRender(t *testing.T) {
	t.Setenv("APP_HOME", "/from/env")
	known := recipes.Facts{"a": {"ansible_facts": `{"processor_vcpus": 4, "motd": "{{ 1 }}"}`}}
	for _, c := range []struct{ variables, template, want string }{
		{``, "{{ app_user }} {{ app_workers * 2 }} {{ app_debug }} {{ app_sites }} {{ app_env }}\n", "shop 4 False [] {}\n"},
		{`app_workers: "8", app_debug: "yes"`, "{{ app_workers * 2 }} {{ app_debug }}", "88 yes"},
		{`app_home: "/srv/{{ app_user }}"`, "{{ app_home }}", "/srv/shop"},
		{`app_home: "/srv/{{ app_user }}", app_user: "{{ inventory_hostname }}"`, "{{ app_home }}", "/srv/a"},
		{`app_home: {env: APP_HOME}`, "{{ app_home }}", "/from/env"},
		{`app_home: !unsafe "{{ x }}"`, "{{ app_home }}", "{{ x }}"},
		{`app_user: null`, "{{ app_user is none }}", "True"},
		{`other: "{{ app_workers + 1 }}"`, "{{ other }} {{ groups.all | length }}", "3 4"},
		{``, "{{ app_limit | default('none') }}", "none"},
		{`app_limit: 0`, "{{ app_limit | default('none') }}", "0"},
		{`app_timeout: 90s, app_listen: 192.0.2.1`, "{{ app_timeout }} {{ app_listen }}", "90s 192.0.2.1"},
		{`app_env: {z: a, m: b, a: c}`, "{{ app_env | join }}", "zma"},
		{`app_env: "{{ base }}", base: {z: a, m: b, a: c}`, "{{ app_env | join }}", "zma"},
		{`app_sites: [{port: 0, name: x}, {name: z}]`, "{% for s in app_sites %}\n{{ s.port | default(80) }},{% endfor %}", "0,80,"},
		{``, "{% include 'parts/end.j2' %}", "end of shop"},
		{``, "{{ db_password | urlencode }}", "open%20sesame"},
		{``, "{{ ansible_facts['processor_vcpus'] * 2 }} {{ ansible_processor_vcpus }} {{ ansible_motd }}", "8 4 {{ 1 }}"},
		{`app_workers: "{{ ansible_processor_vcpus * 3 }}"`, "{{ app_workers }}", "12"},
	} {
		f := fixture{variables: "db_password: open sesame, " + c.variables, template: c.template, known: known}
		if _, err := f.build(t); err != nil || f.text != c.want {
			t.Errorf("%s with %s: got %q, %v; want %q", c.template, c.variables, f.text, err, c.want)
		}
	}
}

func TestMistakesFailTheBuild(t *testing.T) {
	for _, c := range []struct{ variables, template, want string }{
		{`db_pasword: x`, "", `db_password: it is required, but not set (is it misspelled as "db_pasword"?)`},
		{``, "", "set it in the inventory, or with -e db_password=VALUE"},
		{`db_password: ""`, "", "inventory:3: db_password: it is required, and must not be empty"},
		{`db_password: "{{ vault_password }}"`, "", "inventory:3: db_password: 'vault_password' is undefined"},
		{`db_password: x, app_workers: many`, "", `inventory:3: app_workers: "many" is not an integer`},
		{`db_password: x, app_sites: [{prot: 1}]`, "", `did you mean "port"?`},
		{`app_user: "{{ ansible_hostname }}"`, "", "db_password: it is required"},
		{`db_password: x`, "\n{{ app_usr }}", "templates/t.j2:2"},
		{`db_password: x`, "{% include 'gone.j2' %}", "gone.j2"},
		{`db_password: x`, "{{ lookup('password', '" + t.TempDir() + "/new') }}", "use Play.Secrets"},
	} {
		f := fixture{variables: c.variables, template: c.template}
		if _, err := f.build(t); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q with %s: got %v, want %s", c.template, c.variables, err, c.want)
		}
	}
	if _, err := new(fixture).build(t); !errors.Is(err, inventory.ErrRequired) {
		t.Errorf("got %v", err)
	}
}

func TestSecretsAreMasked(t *testing.T) {
	f := fixture{variables: "db_password: open sesame", template: "{{ db_password | hash('sha1') }}"}
	play, err := f.build(t)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"open sesame", f.text} {
		if !slices.ContainsFunc(play.Concealed(), func(s sh.Secret) bool { return s.Reveal() == text }) {
			t.Errorf("%q is not masked", text)
		}
	}
}

func TestFactsAreGatheredOnDemand(t *testing.T) {
	const loop = "{% for h in groups.all[1:] %}{{ hostvars[h].ansible_hostname }}{% endfor %}"
	for _, c := range []struct{ variables, template, rounds, want string }{
		{``, "{{ ansible_user | default('none') }}", "", "none"},
		{``, "{{ ansible_hostname | default('none') }}", "a;", "a"},
		{``, "{{ ansible_facts.nothing is defined }}", "a;", "False"},
		{`app_user: "{{ ansible_facts.hostname }}"`, "{{ app_user }}", "a;", "a"},
		{``, loop, "b;cd;", "bcd"},
	} {
		f, rounds := fixture{variables: "db_password: x, " + c.variables, template: c.template, known: recipes.Facts{}}, ""
		for {
			play, err := f.build(t)
			if err != nil {
				t.Fatal(err)
			}
			if work := play.Stages[0].Hosts[0].Work; (len(work) == 0) != (len(play.Needs()) > 0) {
				t.Fatalf("%s: %d tasks, with the needs %v", c.template, len(work), play.Needs())
			} else if len(work) > 0 {
				break
			}
			for _, n := range play.Needs() {
				rounds += n.Host.Name
				if n.All != (n.Host.Name != "a") {
					t.Errorf("%s: All is %t", n, n.All)
				}
				f.known.Add(n.Host.Name, n.Name, fmt.Sprintf(`{"hostname": %q}`, n.Host.Name))
			}
			rounds += ";"
		}
		if rounds != c.rounds || f.text != c.want {
			t.Errorf("%s: got %q after %q", c.template, f.text, rounds)
		}
	}
}

func TestListingKeepsTheTasks(t *testing.T) {
	f := fixture{variables: `db_password: x, app_user: "{{ ansible_hostname }}"`, template: "{{ ansible_fqdn }}", listing: true}
	play, err := f.build(t)
	if err != nil || len(play.Needs()) != 1 || recipestest.Outline(play.Stages[0].Hosts[0]) != "file /etc/app\n" {
		t.Errorf("got %v, %v", play, err)
	}
}

func TestFlatStructsAreNotParameters(t *testing.T) {
	inv := recipestest.Inventory(t, "all:\n  hosts: {a: }\n  vars: {shop: {replicas: 3}}\n")
	var outer struct {
		Replicas int
		App      app
	}
	if err := errors.Join(inv.Parameters("shop", &outer), inv.Parameters("shop", &Shop{})); err != nil || outer.Replicas != 3 {
		t.Errorf("got %+v, %v", outer, err)
	}
}

// late renders a template during the run.
type late struct {
	path, template string
	deferred       bool
}

func (l late) Build(p *recipes.Play) error { return p.On("a", l) }

func (l late) On(h *recipes.Host) error {
	task := func() tasks.Task {
		return file.Content{Path: l.path, Body: vars.Render(h, fstest.MapFS{"t.j2": {Data: []byte(l.template)}}, "t.j2")}
	}
	if l.deferred {
		h.Do(recipes.Deferred{Name: "late", From: []inventory.Host{h.Host}, Source: ":", Make: func([]recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: task()}, nil
		}})
	} else {
		h.After(h.Task(command.Run{Name: "first", Script: ":"}), func(h *recipes.Host, _ recipes.Result) error { h.Do(task()); return nil })
	}
	return nil
}

func TestNoPlaceholderReachesAHost(t *testing.T) {
	for _, c := range []struct {
		late
		content, fault string
	}{
		{late{template: "{{ inventory_hostname }}"}, "a", "<nil>"},
		{late{template: "{{ missing }}"}, "", "'missing' is undefined"},
		{late{template: "{{ ansible_hostname }}"}, "", "ask for it outside After"},
		{late{template: "{{ missing }}", deferred: true}, "", "only in a role"},
		{late{template: "{{ ansible_hostname }}", deferred: true}, "", "only in a role"},
	} {
		dir := t.TempDir()
		c.path = dir + "/file"
		inv := recipestest.Inventory(t, "a ansible_connection=local hrun_state="+dir+"/state\n")
		_, err := runner.New(inv, runner.Options{}).Apply(t.Context(), c.late)
		if got, _ := os.ReadFile(c.path); string(got) != c.content || !strings.Contains(fmt.Sprint(err), c.fault) {
			t.Errorf("%+v: the file has %q, and the error is %v", c, got, err)
		}
	}
}
