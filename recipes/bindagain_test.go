package recipes_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

// audited returns the warnings and the error of a program's build.
func audited(t *testing.T, inv *inventory.Inventory, rs ...recipes.Recipe) (string, error) {
	ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.AuditsParameters = true })
	play, err := recipes.BuildContext(ctx, nil, inv, nil, rs...)
	if err != nil {
		return "", err
	}
	return strings.Join(play.Warnings, "\n"), nil
}

const shopHosts = "all: {hosts: {a: {}}, vars: {web_shop: {version: v1, spares: 0, listen: {port: 0}}}}"

func TestBindDoesNotAffectLaterBuilds(t *testing.T) {
	for _, variable := range []string{"web_shop", "store"} {
		text := strings.Replace(shopHosts, "web_shop", variable, 1)
		for _, r := range []webShop{{Version: "own"}, {Version: "own", Spares: 1}} {
			wantWarnings, wantErr := audited(t, recipestest.Inventory(t, text), r)
			inv := recipestest.Inventory(t, text)
			recipestest.Build(t, inv, recipes.Bind(variable, webShop{}))
			warnings, err := audited(t, inv, r)
			if warnings != wantWarnings || (err == nil) != (wantErr == nil) || err == nil && warnings == "" {
				t.Errorf("%s, %+v: got %q and %v, want %q and %v", variable, r, warnings, err, wantWarnings, wantErr)
			}
		}
	}
}

// overlapping lets another build finish during its own.
type overlapping struct {
	Port int `hrun:"required"`

	meanwhile func()
}

func (r overlapping) Build(*recipes.Play) error {
	if r.meanwhile != nil {
		r.meanwhile()
	}
	return nil
}

func TestBindDoesNotAffectConcurrentBuilds(t *testing.T) {
	inv := recipestest.Inventory(t, "all: {hosts: {a: {}}, vars: {overlapping: {port: 80}}}")
	_, err := audited(t, inv, overlapping{meanwhile: func() { recipestest.Build(t, inv, recipes.Bind("overlapping", overlapping{})) }})
	if !errors.Is(err, inventory.ErrRequired) {
		t.Errorf("error: %v", err)
	}
}

type bindsShop struct{ Owner string }

func (bindsShop) Build(p *recipes.Play) error { return recipes.Bind("web_shop", webShop{}).Build(p) }

func TestRightProgramsStaySilentInEveryBuild(t *testing.T) {
	complete, bound := webShop{}.WithDefaults(), recipes.Bind("web_shop", webShop{})
	complete.Version, complete.Spares = "own", 1
	for name, of := range map[string]func(*inventory.Inventory) []recipes.Recipe{
		"decoded once": func(inv *inventory.Inventory) []recipes.Recipe {
			r := webShop{}.WithDefaults()
			err := inv.Parameters("web_shop", &r)
			if err != nil {
				t.Fatal(err)
			}
			return []recipes.Recipe{r}
		},
		"after a bound one":     func(*inventory.Inventory) []recipes.Recipe { return []recipes.Recipe{bound, complete} },
		"bound within another":  func(*inventory.Inventory) []recipes.Recipe { return []recipes.Recipe{bindsShop{}} },
		"with the same options": func(*inventory.Inventory) []recipes.Recipe { return []recipes.Recipe{lookalike{}} },
	} {
		inv := recipestest.Inventory(t, shopHosts)
		rs := of(inv)
		recipestest.Build(t, inv, bound)
		var builds sync.WaitGroup
		for range 4 {
			builds.Go(func() {
				warnings, err := audited(t, inv, rs...)
				if warnings != "" || err != nil {
					t.Errorf("%s: %q, %v", name, warnings, err)
				}
			})
		}
		builds.Wait()
	}
}

// lookalike has the parameters of [webShop].
type lookalike struct {
	Version, Spares, Listen string
}

func (lookalike) Build(*recipes.Play) error { return nil }
