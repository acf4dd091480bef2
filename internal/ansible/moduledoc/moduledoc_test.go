package moduledoc

import (
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

func docs(t *testing.T) []Doc {
	t.Helper()
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// exampleError returns how the example violates the module's schema. Templates stay as they are.
func exampleError(d Doc) error {
	root, err := value.ParseYAML([]byte(d.Example), value.Place{})
	if err != nil {
		return err
	}
	given := root.Items[0].Pairs[0].Value
	if given.Kind != value.Mapping {
		if given, err = project.ParseFreeForm(d.Names[0], given.Text, value.Place{}); err != nil {
			return err
		}
	}
	args, err := d.module.Bind(plain(given).(*jinja.Dict))
	if err != nil {
		return err
	}
	return args.Err()
}

func plain(n value.Node) any {
	switch n.Kind {
	case value.Mapping:
		d := &jinja.Dict{}
		for _, e := range n.Pairs {
			d.Set(e.Key, plain(e.Value))
		}
		return d
	case value.List:
		items := []any{}
		for _, item := range n.Items {
			items = append(items, plain(item))
		}
		return items
	}
	return n.Text
}

func TestEveryModuleHasASummaryAndAValidExample(t *testing.T) {
	for _, d := range docs(t) {
		name := d.Names[0]
		if d.Summary == "" || len(d.Summary) > 70 || strings.Contains(d.Summary, "\n") {
			t.Errorf("%s needs a summary of one short line in modules.yaml", name)
		}
		if d.entry.Example == "" && len(d.module.Params) > 0 {
			t.Errorf("%s needs an example in modules.yaml", name)
		}
		if err := exampleError(d); err != nil {
			t.Errorf("the example of %s: %v", name, err)
		}
		for param := range d.entry.Params {
			if p, ok := d.module.Param(param); !ok || p.Name != param {
				t.Errorf("%s has no parameter %s", name, param)
			}
		}
		if params := d.Params(); len(params) == 0 && len(d.module.Params) > 0 {
			t.Errorf("%s shows no parameters", name)
		}
	}
}

func TestEveryEntryIsAModule(t *testing.T) {
	var entries map[string]entry
	if err := yaml.Unmarshal([]byte(written), &entries); err != nil {
		t.Fatal(err)
	}
	all := docs(t)
	for name := range entries {
		if name != "common" && !slices.ContainsFunc(all, func(d Doc) bool { return d.Names[0] == name }) {
			t.Errorf("there is no module %s", name)
		}
	}
}

func TestInvalidArgumentsAreNoticed(t *testing.T) {
	all := docs(t)
	d := all[slices.IndexFunc(all, func(d Doc) bool { return d.Names[0] == "user" })]
	for _, example := range []string{"- user: name=a state=gone", "- user: name=a color=red", "- user: state=absent"} {
		d.Example = example
		if exampleError(d) == nil {
			t.Errorf("%s is accepted", example)
		}
	}
}

func TestParams(t *testing.T) {
	got := map[string]string{}
	for _, d := range docs(t) {
		if slices.Contains([]string{"user", "uri", "copy", "debug"}, d.Names[0]) {
			for _, p := range d.Params() {
				got[d.Names[0]+" "+p.Name] = p.Text
			}
		}
	}
	for name, want := range map[string]string{
		"user name":          "string; required; also named user",
		"user state":         "one of present, absent; default present",
		"user password_lock": "boolean",
		"user groups":        "list",
		"user password":      "string; masked",
		"uri timeout":        "integer; default 30",
		"copy backup":        "boolean; default false",
		"copy unsafe_writes": "boolean; writing in place needs ansible-core; default false",
		"user login_class":   "has no effect in hrun",
		"debug verbosity":    "integer; default 0",
	} {
		if got[name] != want {
			t.Errorf("%s: %q, want %q", name, got[name], want)
		}
	}
}
