package runner_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const heldPassword = "Zq8vN3xw-77Lk"

// dsnRole writes its password to a file, and then prints it in a failing command if it is told to.
type dsnRole struct {
	Path     string
	Password sh.Secret
	Fails    bool
}

func (r dsnRole) On(h *recipes.Host) error {
	h.Do(file.Content{Path: r.Path, Body: "dsn=app/" + r.Password.Reveal() + "\n"})
	if r.Fails {
		h.Do(command.Run{Name: "connect", Script: sh.Script("cat " + r.Path + " >&2; exit 3")})
	}
	return nil
}

// dsnRecipe hides its role from the play.
type dsnRecipe struct{ role dsnRole }

func (r dsnRecipe) Build(p *recipes.Play) error { return p.On("all", recipes.RoleFunc(r.role.On)) }

type wrappedRecipe struct{ inner recipes.Recipe }

func (w wrappedRecipe) Build(p *recipes.Play) error { return w.inner.Build(p) }

// twinRole has the password as a plain string too. It is also a recipe.
type twinRole struct {
	Role  dsnRole
	Plain string
}

func (r twinRole) On(h *recipes.Host) error { return r.Role.On(h) }

func (r twinRole) Build(p *recipes.Play) error { return dsnRecipe{r.Role}.Build(p) }

func playOfRole(r recipes.Role) recipes.Recipe {
	return recipe(func(p *recipes.Play) error { return p.On("all", r) })
}

func localInventory(t *testing.T) *inventory.Inventory {
	t.Helper()
	inv, err := inventory.New(newLab(t, "a").host...)
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

func TestSecretsOutsideParametersAreMasked(t *testing.T) {
	for name, of := range map[string]func(dsnRole) recipes.Recipe{
		"role":       func(r dsnRole) recipes.Recipe { return playOfRole(r) },
		"tagged":     func(r dsnRole) recipes.Recipe { return playOfRole(recipes.Tagged(r, "db")) },
		"plain twin": func(r dsnRole) recipes.Recipe { return playOfRole(twinRole{r, heldPassword}) },
		"parameter":  func(r dsnRole) recipes.Recipe { return twinRole{r, heldPassword} },
		"unexported": func(r dsnRole) recipes.Recipe { return dsnRecipe{r} },
		"bound":      func(r dsnRole) recipes.Recipe { return recipes.Bind("db", dsnRecipe{r}) },
		"wrapped":    func(r dsnRole) recipes.Recipe { return wrappedRecipe{dsnRecipe{r}} },
	} {
		t.Run(name, func(t *testing.T) {
			rec := &record{}
			role := dsnRole{Path: filepath.Join(t.TempDir(), "db.conf"), Password: sh.NewSecret(heldPassword), Fails: true}
			_, err := runner.New(localInventory(t), runner.Options{Reporter: rec}).Apply(t.Context(), of(role))
			script, ok := errors.AsType[*runner.ScriptError](err)
			if !ok {
				t.Fatal(err)
			}
			shown := fmt.Sprintln(err, script.Stderr)
			for _, e := range rec.events {
				text, _ := e.MarshalJSON()
				shown += string(text)
			}
			if strings.Contains(shown, heldPassword) || !strings.Contains(shown, "dsn=app/(secret)") {
				t.Error(shown)
			}
		})
	}
}

type privateRole struct{ role dsnRole }

func (r privateRole) On(h *recipes.Host) error { return r.role.On(h) }

func TestSecretOfAGoRoleIsMasked(t *testing.T) {
	dir := t.TempDir()
	roleDir := filepath.Join(dir, "roles", "db")
	book := filepath.Join(dir, "site.yml")
	err := errors.Join(
		os.MkdirAll(roleDir, 0o700),
		os.WriteFile(filepath.Join(roleDir, "role.go"), []byte("package db\n"), 0o600),
		os.WriteFile(book, []byte("- {hosts: all, gather_facts: false, roles: [db]}\n"), 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
	role := dsnRole{Path: filepath.Join(dir, "db.conf"), Password: sh.NewSecret(heldPassword), Fails: true}
	o := runner.Options{GoRoles: map[string]func() recipes.Role{roleDir: func() recipes.Role { return &privateRole{role} }}}
	_, err = runner.New(localInventory(t), o).Apply(t.Context(), playbook.Playbook{Files: []string{book}})
	if err == nil || !strings.Contains(err.Error(), "dsn=app/(secret)") {
		t.Error(err)
	}
}

func TestSecretOfARoleIsMaskedInAFailedBuild(t *testing.T) {
	role := dsnRole{Path: heldPassword, Password: sh.NewSecret("other")}
	holder := dsnRole{Path: "/x", Password: sh.NewSecret(heldPassword)}
	_, err := recipes.Build(localInventory(t), nil, playOfRole(holder), playOfRole(recipes.RoleFunc(role.On)))
	if err == nil || strings.Contains(err.Error(), heldPassword) {
		t.Error(err)
	}
}

// A closure hides the secret, so its plan is that of a release that does not find it.
func TestSecretOfARoleLeavesPlansValid(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"db.conf", heldPassword} {
		role := dsnRole{Path: filepath.Join(dir, name), Password: sh.NewSecret(heldPassword)}
		c := runner.New(localInventory(t), runner.Options{})
		hidden, err := c.Prepare(t.Context(), playOfRole(recipes.RoleFunc(role.On)))
		if err != nil {
			t.Fatal(err)
		}
		made, _, err := hidden.Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		found, err := c.Prepare(t.Context(), playOfRole(role))
		if err != nil {
			t.Fatal(err)
		}
		_, err = found.ApplyPlan(t.Context(), made)
		if err != nil {
			t.Error(name, err)
		}
	}
}
