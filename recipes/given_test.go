package recipes_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// fleet is a recipe with secrets at every depth.
type fleet struct {
	Password sh.Secret
	Empty    sh.Secret
	Backup   *struct{ Key sh.Secret }
	Users    []map[string]sh.Secret
	common
	hidden sh.Secret
	Broken bool
}

type common struct{ Token sh.Secret }

func (f fleet) Build(p *recipes.Play) error {
	p.Stage("app", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		var own struct{ Pin sh.Secret }
		if err := h.Decode("own", &own); err != nil {
			return err
		}
		line := "password=" + f.Password.Reveal() + own.Pin.Reveal()
		if f.Broken {
			line += "\n"
		}
		h.Do(file.Line{Path: "/x", Line: line})
		return nil
	}))
	return nil
}

func TestPlayKnowsSecretsThatRecipesAreGiven(t *testing.T) {
	inv, err := inventory.New(inventory.Host{Name: "web1"})
	if err == nil {
		inv, err = inv.WithExtra(`{"own": {"pin": "pin-4711"}}`)
	}
	if err != nil {
		t.Fatal(err)
	}
	recipe := fleet{
		Password: sh.NewSecret("correct \"horse\""),
		Backup:   &struct{ Key sh.Secret }{sh.NewSecret("backup-key")},
		Users:    []map[string]sh.Secret{{"ann": sh.NewSecret("anns-password")}},
		common:   common{sh.NewSecret("common-token")},
		hidden:   sh.NewSecret("not a parameter"),
	}
	play, err := recipes.Build(inv, nil, recipe)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range play.KnownSecrets() {
		got = append(got, s.Reveal())
	}
	if want := `correct "horse", backup-key, anns-password, common-token, pin-4711`; strings.Join(got, ", ") != want {
		t.Errorf("the play knows %q, want %s", got, want)
	}

	recipe.Broken = true
	_, err = recipes.Build(inv, nil, recipe)
	if err == nil || strings.Contains(err.Error(), "horse") || strings.Contains(err.Error(), "4711") || !strings.Contains(err.Error(), `line "password=(secret)(secret)\n" is empty or contains a newline`) {
		t.Errorf("error is %v", err)
	}
	var faults interface{ WrappedErrors() []error }
	if !errors.As(err, &faults) || len(faults.WrappedErrors()) != 1 {
		t.Errorf("%T does not tell its faults", err)
	}
}

// account is a recipe whose password may be the name of its user.
type account struct {
	User     string
	Password sh.Secret
}

func (account) Build(*recipes.Play) error { return nil }

func TestPlainParameterIsNotASecret(t *testing.T) {
	inv, err := inventory.New(inventory.Host{Name: "web1"})
	if err != nil {
		t.Fatal(err)
	}
	for user, want := range map[string]int{"admin": 0, "ann": 1} {
		play, err := recipes.Build(inv, nil, account{user, sh.NewSecret("admin")})
		if err != nil {
			t.Fatal(err)
		}
		if got := len(play.KnownSecrets()); got != want {
			t.Errorf("of %s with the password admin, %d secrets are known, want %d", user, got, want)
		}
	}
}
