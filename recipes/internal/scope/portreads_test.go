package scope_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
)

func TestTemplateThatReadsTheItem(t *testing.T) {
	type role struct {
		vars.Flat `hrun:"exact"`
		Owner     string `hrun:"deferred"`
		Group     string
	}
	need := func(s *scope.Scope) error { return s.Need([]string{"owner"}) }
	never := func(*scope.Scope) error { return nil }
	twice := func(s *scope.Scope) error { return errors.Join(need(s), need(s)) }
	loop := func(s *scope.Scope) (err error) {
		for range 2 {
			err = errors.Join(err, need(s))
		}
		return err
	}
	const ofItem = `="{{ item | default('x') }}"`
	for name, c := range map[string]struct {
		set, source string // the source lacks the converter's comment
		run         func(*scope.Scope) error
		want        string
	}{
		"in a loop":            {"owner" + ofItem, "", loop, "refused"},
		"in two tasks":         {"owner" + ofItem, "", twice, "warned"},
		"not reached":          {"owner" + ofItem, "", never, ""},
		"not deferred":         {"group" + ofItem, "", never, "warned"},
		"item is defined":      {"item=y owner" + ofItem, "", loop, ""},
		"another variable":     {`owner="{{ other | default('x') }}"`, "", loop, ""},
		"source with a loop":   {"owner" + ofItem, "for _, item := range all { use(item, r.Owner) }", need, "refused"},
		"source without loops": {"owner" + ofItem, "use(r.Owner)", need, ""},
	} {
		t.Run(name, func(t *testing.T) {
			file := t.TempDir() + "/role.go"
			if c.source != "" {
				err := os.WriteFile(file, []byte("package app\nfunc (r Role) On() {"+c.source+"}"), 0o644)
				if err != nil {
					t.Fatal(err)
				}
			}
			inv := recipestest.Inventory(t, "web[1:2] "+c.set+"\n")
			p, err := recipes.BuildContext(t.Context(), nil, inv, nil, onAll(func(h *recipes.Host) error {
				s, r := recipes.Must(scope.Of(h)), &role{}
				s.From(file, 1)
				scope.For(s, r)
				err := s.Bind(scope.Fields(r))
				return errors.Join(err, c.run(s))
			}))
			got := ""
			switch {
			case strings.Contains(fmt.Sprint(err), "before the loop"):
				got = "refused"
			case err != nil:
				t.Fatal(err)
			case strings.Contains(fmt.Sprint(p.Warnings), "reads item"):
				got = "warned"
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
