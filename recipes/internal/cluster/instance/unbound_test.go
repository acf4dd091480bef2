package instance_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/hapx/verify"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
)

const twoClusters = `
all:
  children:
    hapx: {hosts: {a: {hrun_address: 192.168.4.2/27}, b: {hrun_address: 192.168.4.3/27}}}
    vrrp: {hosts: {c: {hrun_address: 192.168.1.12/24}, d: {hrun_address: 192.168.1.13/24}}}
  vars:
    hapx: {vip: 192.168.4.21/27}
    vrrp: {vip: 192.168.1.21/24}
    staging: {vip: 192.168.4.22/27}
    site: {lb: {vip: 192.168.4.23/27}}
`

type site struct{ LB hapx.Recipe }

func (s site) Build(p *recipes.Play) error { return s.LB.Build(p) }

type including struct{ cluster recipes.Recipe }

func (r including) Build(p *recipes.Play) error { return r.cluster.Build(p) }

func TestClusterWithoutItsParametersWarns(t *testing.T) {
	bound := recipes.Bind("hapx", hapx.Recipe{})
	for name, test := range map[string]struct {
		earlier, recipe recipes.Recipe
		unbound         string
	}{
		"hapx":                {nil, hapx.Recipe{}, "hapx"},
		"vrrp":                {nil, vrrp.Recipe{}, "vrrp"},
		"with another name":   {nil, recipes.Named{Name: "lb", Recipe: hapx.Recipe{}}, "hapx"},
		"included":            {nil, including{hapx.Recipe{}}, "hapx"},
		"in a bound recipe":   {nil, recipes.Bind("other", including{vrrp.Recipe{}}), "vrrp"},
		"after a bound run":   {bound, including{hapx.Recipe{}}, "hapx"},
		"after another's run": {recipes.Bind("vrrp", vrrp.Recipe{}), verify.Recipe{}, "hapx"},
		"only its defaults":   {nil, hapx.Recipe{}.WithDefaults(), "hapx"},
		"bound":               {nil, bound, ""},
		"bound and included":  {nil, including{bound}, ""},
		"another variable":    {nil, recipes.Bind("staging", hapx.Recipe{}), ""},
		"a bound field":       {nil, recipes.Bind("site", site{}), ""},
	} {
		t.Run(name, func(t *testing.T) {
			inv := recipestest.Inventory(t, twoClusters)
			if test.earlier != nil {
				recipestest.Build(t, inv, test.earlier)
			}
			var got []string
			for _, w := range recipestest.Build(t, inv, test.recipe).Warnings {
				_, rest, found := strings.Cut(w, "the inventory sets ")
				if found {
					got = append(got, strings.Split(rest, ",")[0])
				}
			}
			if strings.Join(got, " ") != test.unbound {
				t.Errorf("it warns of %q, want %q", got, test.unbound)
			}
		})
	}
}

func TestClusterWarnsOfAnyParameterThatItLacks(t *testing.T) {
	for _, parameters := range []string{"device: {timeout: 6s}", "failover: {crash: 30s}", "nic: '{{ inventory_hostname }}'"} {
		inv := recipestest.Inventory(t, strings.Replace(twoClusters, "vip: 192.168.4.21/27", parameters, 1))
		warnings := strings.Join(recipestest.Build(t, inv, including{hapx.Recipe{}.WithDefaults()}).Warnings, "\n")
		if !strings.Contains(warnings, "the inventory sets hapx") {
			t.Errorf("with %s: %s", parameters, warnings)
		}
	}
}

func TestClusterThatTheProgramHasDecoded(t *testing.T) {
	inv, r := recipestest.Inventory(t, twoClusters), hapx.Recipe{}
	err := inv.Parameters("hapx", &r)
	if err != nil {
		t.Fatal(err)
	}
	for _, recipe := range []recipes.Recipe{r, including{r}, verify.Recipe{Recipe: r}} {
		reloaded := recipestest.Inventory(t, twoClusters)
		warnings := strings.Join(append(recipestest.Build(t, inv, recipe).Warnings, recipestest.Build(t, reloaded, recipe).Warnings...), "\n")
		if strings.Contains(warnings, "the inventory sets") {
			t.Errorf("%T: %s", recipe, warnings)
		}
	}
}
