package catalog

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type flatRole struct {
	vars.Flat `prefix:"app_"`

	Workers int
	DB      struct{ Host string } `yaml:"db"`
}

type flatSite struct {
	Replicas int
	App      flatRole
}

func (flatSite) Build(*recipes.Play) error { return nil }

func TestFlatVariablesAreParameters(t *testing.T) {
	site, got := flatSite{App: flatRole{Workers: 2}}, ""
	for _, p := range append(parameter.List(site), parameter.Flat(site)...) {
		got += fmt.Sprintf("%s=%s %t, ", p.Name, p.Default, p.Flat)
	}
	if want := "replicas= false, app_workers=2 true, db= true, db.host= true, "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	c := Catalog{Recipes: []Recipe{{Name: "site", Defaults: site}}}
	warnings := c.Unused(recipestest.Inventory(t, "a app_wokers=4 web_workers=1\n"), []string{"site"})
	if len(warnings) != 1 || !strings.Contains(warnings[0], "app_wokers is not used; did you mean app_workers?") {
		t.Errorf("got %q", warnings)
	}
}

type portedRole struct {
	vars.Flat `prefix:"app_"`

	LogDir   string    `default:"{{ app_home }}/log"`
	Proxy    *string   `default:"null"`
	Port     int       `default:"80"`
	Password sh.Secret `default:"changeme"`
	Mode     fs.FileMode
	Env      map[string]string
	Options  vars.YAML
	Sites    []struct {
		vars.Rest
		Name string
	}

	Home     string `hrun:"fixed"`
	ConfPath string `hrun:"assigned"`
	OSFamily string `yaml:"ansible_os_family"`
}

func (portedRole) Build(*recipes.Play) error { return nil }

func TestOnlyWhatUsersSetIsListed(t *testing.T) {
	role, got := portedRole{Port: 81, Mode: 0o640, Env: map[string]string{"b": "2", "a": "1"}, Options: `
		gzip: on
		root: "{{ app_home }}"`}, ""
	for _, p := range parameter.Flat(role) {
		got += fmt.Sprintf("%s: %s = %s\n", p.Name, p.Type, p.Default)
	}
	want := strings.Join([]string{
		"app_log_dir: string = {{ app_home }}/log",
		"app_proxy: string = null",
		"app_port: integer = 81",
		"app_password: secret = (secret)",
		"app_mode: mode = 0640",
		"app_env: mapping of strings = {a: 1, b: 2}",
		`app_options: value = {"gzip": on, "root": "{{ app_home }}"}`,
		"app_sites: list of mappings = ",
		"app_sites[].name: string = \n",
	}, "\n")
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
