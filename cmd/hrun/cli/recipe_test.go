package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
)

type banner struct {
	Team   string
	Port   int
	Labels map[string]string
	Cache  *struct{ Size, Age int }
	Peers  []string
	Alone  bool
	Sites  map[string]*struct{ Port int }
}

func (r banner) WithDefaults() banner {
	if r.Port == 0 {
		r.Port = 8080
	}
	if r.Labels != nil {
		r.Labels["seen"] = "yes"
	}
	for _, site := range r.Sites {
		site.Port += 80
	}
	if len(r.Peers) == 0 {
		r.Peers = []string{"self"}
		r.Alone = true
	}
	if r.Cache == nil {
		r.Cache = &struct{ Size, Age int }{1, 2}
	}
	return r
}

func (r banner) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(recipes.Message{Name: fmt.Sprintf("team=%s port=%d labels=%d", r.Team, r.Port, len(r.Labels))})
		return nil
	}))
}

// balanced embeds a built-in recipe, whose Build applies its own defaults.
type balanced struct{ hapx.Recipe }

func (balanced) Build(p *recipes.Play) error { return banner{}.Build(p) }

func TestDefaultsOfARegisteredRecipe(t *testing.T) {
	t.Parallel()
	inventory := t.TempDir() + "/hosts.ini"
	err := os.WriteFile(inventory, []byte("a ansible_connection=local"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	complete := banner{}.WithDefaults()
	complete.Sites = map[string]*struct{ Port int }{"blog": {}}
	for name, c := range map[string]struct {
		recipe             cli.Recipe
		extra, want, zeros string
	}{
		"with its defaults":    {cli.Of("banner", "", complete), "banner.team=ops", "team=ops port=8080", ""},
		"a pointer":            {cli.Of("banner", "", &complete), "banner.team=ops", "team=ops port=8080", ""},
		"a pointer, unchanged": {cli.Of("banner", "", &complete), "ansible_user=ann", "team= port=8080", ""},
		"without":              {cli.Of("banner", "", banner{}), "banner.team=ops", "team=ops port=0", "port, cache, peers, alone"},
		"with a map":           {cli.Of("banner", "", banner{Labels: map[string]string{}, Peers: []string{"b"}}), "banner.port=1", "port=1 labels=0", "cache"},
		"set by the user":      {cli.Of("banner", "", banner{Peers: []string{"b"}}), "banner.port=0 banner.cache.size=5", "port=0", ""},
		"built in":             {cli.Of("banner", "", balanced{}), "ansible_user=ann", "port=0", ""},
	} {
		var out strings.Builder
		args := []string{"apply", "banner", "--list-tasks", "-i", inventory, "-e", c.extra}
		program := cli.Program{Args: args, Stdout: &out, Stderr: &out, Recipes: []cli.Recipe{c.recipe}}
		code := program.Run(t.Context())
		_, warning, _ := strings.Cut(out.String(), "has a zero in ")
		zeros, _, _ := strings.Cut(warning, ", which hrun keeps; unless Build or On applies the default, pass the result of WithDefaults to cli.Of")
		if code != 0 || !strings.Contains(out.String(), c.want) || zeros != c.zeros {
			t.Errorf("%s: exit code %d:\n%s", name, code, &out)
		}
	}
	if complete.Team != "" || complete.Sites["blog"].Port != 0 {
		t.Errorf("a run has changed the defaults: %+v", complete)
	}
}
