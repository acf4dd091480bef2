package recipes_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

type webShop struct {
	Version string `hrun:"required"`
	Spares  int    `hrun:"required"`
	Listen  struct{ Port, Backlog int }

	decodes bool // its own parameters
}

func (webShop) WithDefaults() (r webShop) {
	r.Listen.Port, r.Listen.Backlog = 8080, 5
	return r
}

func (r webShop) Build(p *recipes.Play) error {
	if r.decodes {
		p.AddError(p.Inventory.Parameters("web_shop", &r))
	}
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(recipes.Message{Name: fmt.Sprintf("%s %d %v", r.Version, r.Spares, r.Listen)})
		return nil
	}))
}

type switched struct {
	TLS  bool
	Port int
}

func (switched) WithDefaults() switched { return switched{TLS: true, Port: 443} }

func (r *switched) Build(p *recipes.Play) error {
	return webShop{Version: fmt.Sprint(r.TLS, r.Port)}.Build(p)
}

type pointerDefaults struct{ Port int }

func (r *pointerDefaults) WithDefaults() { r.Port = 80 }

func (r pointerDefaults) Build(p *recipes.Play) error { return Listener(r).Build(p) }

type Listener struct{ Port int }

func (Listener) WithDefaults() Listener { return Listener{Port: 80} }

func (l Listener) Build(p *recipes.Play) error {
	return p.On("all", does(recipes.Message{Name: fmt.Sprint("port ", l.Port)}))
}

type embeddedDefaults struct{ Listener }

func TestParametersOfAProgram(t *testing.T) {
	const (
		none    = "all: {hosts: {a: {}}}"
		common  = "all: {hosts: {a: {}}, vars: {web_shop: {version: v1, spares: 0, listen: {backlog: 9}}}}"
		varied  = "all: {hosts: {a: {web_shop: {version: v1}}, b: {web_shop: {version: v2}}}}"
		listens = "all: {hosts: {a: {}}, vars: {listener: {port: 0}}}"
		other   = "all: {hosts: {a: {}}, vars: {store: {listen: {port: 1}}}}"
	)
	set := webShop{Version: "own", Spares: 2}
	withPort := webShop{Version: "own"}
	withPort.Listen.Port = 81
	cleared := webShop{}.WithDefaults()
	cleared.Version, cleared.Listen.Backlog = "own", 0
	for name, test := range map[string]struct {
		inventory     string
		recipe        recipes.Recipe
		want, warning string // no task is wanted if a parameter is missing
	}{
		"bound":                     {common, recipes.Bind("web_shop", webShop{}), "v1 0 {8080 9}", ""},
		"the program wins":          {common, recipes.Bind("web_shop", &withPort), "own 0 {81 9}", ""},
		"per host":                  {varied, recipes.Bind("web_shop", webShop{Spares: 1}), "v2 1 {8080 5}", ""},
		"unexported field":          {common, recipes.Bind("unset", webShop{Version: "own", Spares: 1, decodes: true}), "v1 0 {8080 9}", ""},
		"bound and missing":         {none, recipes.Bind("web_shop", webShop{Spares: 1}), "", ""},
		"missing text":              {common, webShop{Spares: 1}, "", ""},
		"missing number":            {common, recipes.Named{Name: "web_shop", Recipe: &webShop{Version: "own"}}, "", ""},
		"required number set to 0":  {none, webShop{Version: "own"}, "own 0 {0 0}", "spares, which is required"},
		"unbound variable":          {common, set, "own 2 {0 0}", "the inventory sets web_shop"},
		"under another name":        {other, set, "own 2 {0 0}", "the inventory sets store"},
		"unbound defaults":          {none, set, "own 2 {0 0}", "listen.port, listen.backlog, which hrun keeps"},
		"some defaults":             {none, &withPort, "own 0 {81 0}", "listen.backlog, which hrun keeps"},
		"default set to 0":          {none, cleared, "own 0 {8080 0}", "listen.backlog, which hrun keeps"},
		"default set to false":      {none, &switched{}, "false 0", "tls, port, which hrun keeps"},
		"misspelled variable":       {common, recipes.Bind("web_shpo", set), "own 2 {8080 5}", "the inventory sets web_shop, but the recipe is bound to web_shpo"},
		"another instance":          {common, recipes.Bind("web_shop_b", set), "own 2 {8080 5}", ""},
		"pointer defaults":          {none, recipes.Bind("listener", pointerDefaults{}), "port 0", "port, which hrun keeps; unless Build or On applies the default, add the method func (pointerDefaults) WithDefaults() pointerDefaults"},
		"pointer defaults, unbound": {none, pointerDefaults{}, "port 0", "add the method"},
		"pointer defaults, set":     {listens, recipes.Bind("listener", pointerDefaults{}), "port 0", ""},
		"embedded defaults":         {none, recipes.Bind("listener", embeddedDefaults{}), "port 0", "port, which hrun keeps; unless Build or On applies the default, add the method"},
		"decodes its parameters":    {common, webShop{decodes: true}, "v1 0 {0 9}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.AuditsParameters = true })
			play, err := recipes.BuildContext(ctx, nil, recipestest.Inventory(t, test.inventory), nil, test.recipe)
			if test.want == "" || err != nil {
				if test.want != "" || !errors.Is(err, inventory.ErrRequired) {
					t.Errorf("error: %v", err)
				}
				return
			}
			hosts := play.Stages[0].Hosts
			got, warnings := recipestest.Outline(hosts[len(hosts)-1]), strings.Join(play.Warnings, "\n")
			if !strings.Contains(got, test.want) || !strings.Contains(warnings, test.warning) || test.warning == "" && warnings != "" {
				t.Errorf("got %q with warnings %q", got, warnings)
			}
		})
	}

	t.Run("decoded by the program", func(t *testing.T) {
		inv, r := recipestest.Inventory(t, strings.Replace(common, "backlog: 9", "backlog: 0, port: 0", 1)), webShop{}.WithDefaults()
		if err := inv.Parameters("web_shop", &r); err != nil {
			t.Fatal(err)
		}
		if play := recipestest.Build(t, inv, r); len(play.Warnings) > 0 {
			t.Error(play.Warnings)
		}
	})
}

type vhost struct {
	Root string `hrun:"required"`
	Port int    `hrun:"required"`
	TLS  bool   `hrun:"required"`
}

type sites struct {
	Owner  string `hrun:"required"`
	List   []vhost
	ByName map[string]*vhost
	Nested struct{ Main *vhost }
	Shop   *webShop // which Build binds
}

func (s sites) Build(p *recipes.Play) error {
	if s.Shop != nil {
		return recipes.Bind("web_shop", s.Shop).Build(p)
	}
	return Listener{}.Build(p)
}

func TestBindChecksWhatTheProgramHasSet(t *testing.T) {
	const hosts = "all: {hosts: {a: {}}, vars: {sites: {owner: ann}, web_shop: {version: v1, spares: 1}}}"
	var nested sites
	nested.Nested.Main = &vhost{Port: 80}
	for name, test := range map[string]struct {
		recipe           recipes.Recipe
		missing, warning string
	}{
		"list":        {sites{List: []vhost{{Root: "/a", Port: 80}, {Port: 80}}}, "list[1].root", ""},
		"map":         {&sites{ByName: map[string]*vhost{"shop": {Port: 80}, "none": nil}}, "by_name.shop.root", ""},
		"pointer":     {nested, "nested.main.root", ""},
		"false":       {sites{List: []vhost{{Root: "/a", Port: 80}}}, "", ""},
		"0":           {sites{List: []vhost{{Root: "/a"}}}, "", "list[0].port, which is required"},
		"bound later": {sites{Shop: &webShop{}}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			play, err := recipes.Build(recipestest.Inventory(t, hosts), nil, recipes.Bind("sites", test.recipe))
			if test.missing != "" {
				e, ok := errors.AsType[*inventory.ParameterError](err)
				if !ok || e.Name != test.missing || !errors.Is(err, inventory.ErrRequired) {
					t.Errorf("error: %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			warnings := strings.Join(play.Warnings, "\n")
			if !strings.Contains(warnings, test.warning) || test.warning == "" && warnings != "" {
				t.Errorf("warnings: %q", warnings)
			}
		})
	}
}
