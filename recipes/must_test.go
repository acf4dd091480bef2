package recipes_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

func TestMustFailsTheBuild(t *testing.T) {
	_, err := recipes.Build(nil, nil, recipeFunc(func(p *recipes.Play) error {
		p.Stage("s", []inventory.Host{{Name: "a"}}, recipes.RoleFunc(func(*recipes.Host) error {
			t.Error("the role has gone on with", recipes.Must(strconv.Atoi("role")))
			return nil
		}))
		t.Error("the recipe has gone on with", recipes.Must(strconv.Atoi("recipe")))
		return nil
	}))
	if !errors.Is(err, strconv.ErrSyntax) || strings.Count(err.Error(), "recipes/must_test.go:") != 2 {
		t.Errorf("got %v, want both errors with their lines", err)
	}
}

func TestIgnoredErrorOfOnWarns(t *testing.T) {
	inv := recipes.Must(inventory.New(inventory.Host{Name: "a"}))
	p := recipes.Must(recipes.Build(inv, nil, recipeFunc(func(p *recipes.Play) error {
		_ = p.On("wbe")
		return p.On("a")
	})))
	if len(p.Warnings) != 1 || !strings.Contains(p.Warnings[0], "must_test.go:") || !strings.Contains(p.Warnings[0], "stage wbe is left out") {
		t.Errorf("the warnings are %q", p.Warnings)
	}
}
