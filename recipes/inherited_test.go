package recipes_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
)

type webSettings struct {
	Name string
	Port int
	TLS  bool
}

type flatSettings struct {
	vars.Flat
	Port int
}

func TestHostThatKeepsTheValueOfAnotherGetsAWarning(t *testing.T) {
	var port int
	var web webSettings
	var flat flatSettings
	var all map[string]string
	for name, c := range map[string]struct {
		role recipes.RoleFunc
		want string // the inherited names
	}{
		"a variable":     {func(h *recipes.Host) error { return h.Decode("port", &port) }, "port"},
		"some fields":    {func(h *recipes.Host) error { return h.Decode("web", &web) }, "web.port web.tls"},
		"a flat struct":  {func(h *recipes.Host) error { return vars.Bind(h, &flat) }, "port"},
		"set on both":    {func(h *recipes.Host) error { return h.Decode("web", &all) }, ""},
		"a random value": {func(h *recipes.Host) error { return h.Decode("id", &port) }, ""},
		"a reset": {func(h *recipes.Host) error {
			port = 80
			return h.Decode("port", &port)
		}, ""},
		"a copy": {func(h *recipes.Host) error {
			own := web
			return h.Decode("web", &own)
		}, ""},
		"a flat copy": {func(h *recipes.Host) error {
			own := flat
			return vars.Bind(h, &own)
		}, ""},
	} {
		port, web, flat = 80, webSettings{Port: 80, TLS: true}, flatSettings{Port: 80}
		p := recipes.Must(buildOnTwo(t, c.role))
		if got := inheritedNames(p); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func inheritedNames(p *recipes.Play) string {
	var names []string
	for _, match := range regexp.MustCompile(`does not set (\S+) gets the value`).FindAllStringSubmatch(strings.Join(p.Warnings, "\n"), -1) {
		names = append(names, match[1])
	}
	return strings.Join(names, " ")
}

func TestValueThatEachHostSetsIsNotInherited(t *testing.T) {
	port := 80
	flat := flatSettings{Port: 80}
	inv := recipestest.Inventory(t, "all: {hosts: {a: {}, b: {}, c: {port: 80}, d: {}}, children: {same: {hosts: {a: {}, b: {}}, vars: {port: 9090}}}}")
	p := recipestest.Build(t, inv, recipeFunc(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			return errors.Join(h.Decode("port", &port), vars.Bind(h, &flat))
		}))
	}))
	if got := inheritedNames(p); got != "" {
		t.Errorf("got %q", got)
	}
}

// zones needs its map before it can be decoded.
type zones map[string]bool

func (z *zones) UnmarshalText(text []byte) error {
	(*z)[string(text)] = true
	return nil
}

func TestTargetThatNeedsPreparationIsDecoded(t *testing.T) {
	var web struct {
		Port int
		Zone zones
	}
	inv := recipestest.Inventory(t, "all: {hosts: {a: {}, b: {}}, vars: {web: {port: 1, zone: east}}}")
	recipestest.Build(t, inv, recipeFunc(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			web.Zone = zones{}
			return h.Decode("web", &web)
		}))
	}))
	if !web.Zone["east"] {
		t.Errorf("got %v", web)
	}
}
