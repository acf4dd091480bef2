package runner_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// withToken returns the lab's inventory with a variable that is read from the environment.
func withToken(t *testing.T, l *lab) *inventory.Inventory {
	t.Helper()
	t.Setenv("HRUN_TEST_TOKEN", "correct-horse")
	inv, err := inventory.New(l.host...)
	if err == nil {
		inv, err = inv.WithExtra(`{"token": {"env": "HRUN_TEST_TOKEN"}}`)
	}
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

// leaky is a recipe with a warning, and a task that would show three kinds of secret.
func (l *lab) leaky(p *recipes.Play) error {
	made, err := p.Secrets.Secret("token", 16)
	p.Conceal(sh.NewSecret("told-by-a-host"))
	p.Warn("mind the gap")
	p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		var read string
		err := h.Decode("token", &read)
		h.Do(cell{Path: l.path("a", "x"), Want: fmt.Sprintf("%s %x told-by-a-host", read, made.Reveal())})
		return err
	}))
	return err
}

// mustMaskLeaky checks the events of a run of leaky.
func mustMaskLeaky(t *testing.T, rec *record) {
	t.Helper()
	var shown strings.Builder
	for _, e := range rec.events {
		fmt.Fprintln(&shown, e.Warning, e.Task, e.Steps)
	}
	if text := shown.String(); strings.Count(text, "(secret) (secret) (secret)") != 1 || strings.Count(text, "mind the gap") != 1 {
		t.Errorf("events:\n%s", text)
	}
}

func TestSecretsOfThePlayNeverShow(t *testing.T) {
	vault := clientVault(func(_ context.Context, name string, _ bool) (string, error) { return name + "-of-the-vault", nil })
	for name, source := range map[string]secrets.Source{"store": secrets.New(t.TempDir(), true), "vault": vault} {
		t.Run(name, func(t *testing.T) {
			l, rec := newLab(t, "a"), &record{}
			c := runner.New(withToken(t, l), runner.Options{Secrets: source, Reporter: rec})
			if _, err := c.Check(t.Context(), recipe(l.leaky)); err != nil {
				t.Error(err)
			}
			mustMaskLeaky(t, rec)

			// Commands and facts have no play, so the inventory must know the secret.
			_, err := c.Facts(t.Context(), "a", facts.Described{Name: "x", Probe: "echo correct-horse >&2; exit 3"})
			if err == nil || strings.Contains(err.Error(), "correct-horse") {
				t.Error(err)
			}
			if results, err := c.Exec(t.Context(), "a", "echo correct-horse"); err != nil || results["a"].Stdout != "(secret)\n" {
				t.Error(results, err)
			}
		})
	}
}
