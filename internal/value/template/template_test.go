package template_test

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/internal/value/template"
)

// file is the scope of one file of variables.
type file struct{ root value.Node }

func (f *file) Declared(name string) (value.Node, bool) { return f.root.Get(name) }

func (f *file) Variables(r *template.Rendering) jinja.Mapping { return variables{f, r} }

type variables struct {
	file *file
	r    *template.Rendering
}

func (variables) Keys() ([]any, error) { return nil, nil }

func (v variables) Get(key any) (any, error) {
	name, _ := key.(string)
	n, ok := v.file.Declared(name)
	if !ok {
		return jinja.Undefined{}, nil
	}
	n, err := v.r.Expand(v.file, name, n)
	if err != nil {
		return nil, err
	}
	return v.r.Convert(name, n)
}

// The tests of package inventory cover templates in depth.
func TestExpandWithoutAnInventory(t *testing.T) {
	t.Setenv("DB_LOGIN", "hunter2")
	root, err := value.ParseYAML([]byte(`
port: 5432
address: "db:{{ port }}"
login: {env: DB_LOGIN}
app: {db: "{{ address }}", url: "{{ login }}@{{ address }}"}
loop: "{{ loop }}!"
`), value.Place{File: "vars.yml"})
	if err != nil {
		t.Fatal(err)
	}
	scope, options := &file{root}, template.Options{Resolver: source.NewResolver(source.Options{})}
	app, _ := root.Get("app")
	app, err = template.Expand(scope, "app", app, options)
	if got := app.YAML("app"); err != nil || got != "db: db:5432\nurl: (secret)" {
		t.Errorf("got %s, %v", got, err)
	}
	if known := options.Resolver.Secrets.All(); !slices.Equal(known, []string{"hunter2", "hunter2@db:5432"}) {
		t.Errorf("the secrets are %q", known)
	}
	loop, _ := root.Get("loop")
	if _, err := template.Expand(scope, "loop", loop, options); err == nil || err.Error() != "vars.yml:6: loop: loop refers to itself" {
		t.Errorf("got %v", err)
	}
}
