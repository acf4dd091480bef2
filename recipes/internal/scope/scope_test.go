package scope_test

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
)

func TestMain(m *testing.M) { testenv.Main(m) }

type onAll func(*recipes.Host) error

func (role onAll) Build(p *recipes.Play) error { return p.On("all", recipes.RoleFunc(role)) }

func TestPluginsAndLookupsOfTheRole(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"role.go":                 {},
		"files/word":              {Data: []byte("hey")},
		"templates/t.j2":          {Data: []byte("{{ role_path }}")},
		"filter_plugins/shout.py": {Data: []byte("class FilterModule:\n    def filters(self):\n        return {'shout': lambda s: s + '!'}\n")},
	}); err != nil {
		t.Fatal(err)
	}
	var cleanups program.Cleanups
	defer cleanups.Run()
	var got []string
	ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.Cleanups = &cleanups })
	_, err := recipes.BuildContext(ctx, nil, recipestest.Inventory(t, "a\n"), nil, onAll(func(h *recipes.Host) error {
		s, err := scope.Of(h)
		if err != nil {
			return err
		}
		s.From(dir+"/role.go", 1)
		const template = "{{ [lookup('file', 'word') | shout, lookup('template', 't.j2'), lookup('first_found', ['no', 'word']), lookup('fileglob', 'w*')] }}"
		return s.Eval(s.View(ansible.Ranked{}), template, reflect.ValueOf(&got).Elem())
	}))
	if want := fmt.Sprintf("[hey! %s %[1]s/files/word %[1]s/files/word]", dir); err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v; want %s", got, err, want)
	}
}

func TestBindInAPlaybook(t *testing.T) {
	type role struct {
		vars.Flat
		Port   int
		Home   string `hrun:"fixed"`
		Conf   string `hrun:"assigned"`
		Family string `yaml:"ansible_os_family"`
	}
	// bind has a role's parameter, and a variable that a task has set.
	bind := func(parameter, set string, to any) (role, error) {
		inv := recipestest.Inventory(t, "a\n")
		run := ansible.New(ansible.Options{Inventory: inv})
		state := ansible.State{}.WithFacts(jinja.DictOf("ansible_os_family", "Debian")).WithSet(set, to)
		params := []value.Node{ansible.Written(jinja.DictOf(parameter, "/given"))}
		walk := scope.Walk{Run: run, Bound: func([]decode.FlatField) {}, View: func(r ansible.Ranked) *ansible.View {
			return run.View("a", r.Assign(state), r.Over(ansible.Scope{Params: params}))
		}}
		r := role{Home: "/srv"}
		_, err := recipes.BuildContext(walk.In(t.Context()), nil, inv, nil, onAll(func(h *recipes.Host) error { return vars.Bind(h, &r) }))
		return r, err
	}
	if got, err := bind("home", "port", "81"); err != nil || got != (role{Port: 81, Home: "/given", Family: "Debian"}) {
		t.Errorf("got %+v, %v", got, err)
	}
	if _, err := bind("conf", "other", 1); !strings.Contains(fmt.Sprint(err), "conf: it cannot be a role parameter") {
		t.Errorf("got %v", err)
	}
	if _, err := bind("other", "port", jinja.Unknown{Cause: "a task"}); !errors.As(err, new(jinja.Unknown)) {
		t.Errorf("got %v", err)
	}
}
