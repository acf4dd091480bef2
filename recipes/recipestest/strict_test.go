package recipestest_test

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func TestSecretsAreLikeThoseOfARun(t *testing.T) {
	play := alone(t, func(*recipes.Host) {})
	key, err := play.Secrets.Secret("key", 24)
	if err != nil || key.Len() != 24 || utf8.ValidString(key.Reveal()) {
		t.Errorf("the key is %q, %v", key.Reveal(), err)
	}
	if again, _ := play.Secrets.Secret("key", 32); again.Reveal() != key.Reveal() {
		t.Error("another size gives another key")
	}
	for name, size := range map[string]int{"": 8, ".key": 8, "new": 0} {
		if _, err := play.Secrets.Secret(name, size); err == nil {
			t.Errorf("%q with %d bytes is accepted", name, size)
		}
	}
	if password := play.Password("db").Reveal(); !regexp.MustCompile(`^[A-Za-z0-9]{32}$`).MatchString(password) {
		t.Errorf("the password is %q", password)
	}
}

func TestFailTakesEffectOrEndsTheTest(t *testing.T) {
	upgrade := func(t testing.TB, failing string) string {
		release := func(version string) *recipes.Play {
			return alone(t, func(h *recipes.Host) {
				h.Do(file.Directory{Path: "/app"}, file.Content{Path: "/app/version", Body: version}, wait.Until{Name: "healthy", Holds: "true"})
			})
		}
		world := recipestest.SimulateAfter(t, release("1"), release("2"))
		world.Fail("a", failing)
		return world.Apply()
	}
	if run := upgrade(t, "wait until healthy"); !strings.Contains(run, "wait until healthy, failed") {
		t.Errorf("the health check has not failed:\n%s", run)
	}
	if why := fatal(t, func(t testing.TB) { upgrade(t, "directory /app") }); !strings.Contains(why, "directory /app was to fail") {
		t.Errorf("a task in sync ends the test with %q", why)
	}
}

func TestSecondApplyOfEditsToASecret(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, inOrder(
		file.Secret{Path: "/etc/env", Body: sh.NewSecret("PASSWORD=correct-horse\n")},
		file.Line{Path: "/etc/env", Match: "^PORT=", Absent: true},
		file.Line{Path: "/etc/env", Line: "PORT=80", Create: true},
	)))
	world.Apply()
	for range 2 {
		run := world.Apply()
		if !strings.Contains(run, "file /etc/env") || !strings.Contains(run, "line in /etc/env: PORT=80") || strings.Contains(run, "no line in") {
			t.Errorf("want changes by the secret and the line, but not by the removal:\n%s", run)
		}
	}
}

func TestDoubtEndsATestOfStrictRecipes(t *testing.T) {
	var node string
	lastHostWins := recipes.RoleFunc(func(h *recipes.Host) error {
		node = h.Name
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
			h.Do(file.Content{Path: "/etc/node", Body: node})
			return nil
		})
		return nil
	})
	for vars, want := range map[string]string{
		"":                         "",
		"hrun_strict_recipes=true": "the warning overwritten-field is an error",
		"hrun_strict_recipes=true\nhrun_accept_warnings=overwritten-field": "",
	} {
		why := fatal(t, func(t testing.TB) {
			inv := recipestest.Inventory(t, "a\nb\n[all:vars]\n"+vars+"\n")
			site := recipe(func(p *recipes.Play) error { return p.On("all", lastHostWins) })
			recipestest.Simulate(t, recipestest.Build(t, inv, site)).Apply()
		})
		if !strings.Contains(why, want) || want == "" && why != "" {
			t.Errorf("%q: the test has ended with %q", vars, why)
		}
	}
}
