package cli_test

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// storeUser reads one secret with Get, and creates another.
type storeUser struct{}

func (storeUser) Build(p *recipes.Play) error {
	token, err := p.Secrets.(*secrets.Store).Get("token")
	_, failed := p.Secrets.Secret("new", 16)
	p.Stage("token", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: h.Connection.State + "/out", Body: token.Reveal()})
		return nil
	}))
	return errors.Join(err, failed)
}

func TestRecipesGetTheStore(t *testing.T) {
	dir := t.TempDir()
	store := secrets.New(secrets.Beside(dir), false)
	hosts := "a ansible_connection=local hrun_state=" + t.TempDir()
	if err := errors.Join(store.Set("token", sh.NewSecret("correct-horse")), os.WriteFile(dir+"/hosts.ini", []byte(hosts), 0o600)); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	p := cli.Program{
		Args:   []string{"apply", "site", "--check", "--diff", "-i", dir + "/hosts.ini"},
		Stdout: &out, Stderr: &out, Recipes: []cli.Recipe{cli.Of("site", "", storeUser{})},
	}
	if status := p.Run(t.Context()); status != 0 || !strings.Contains(out.String(), sh.Masked) || strings.Contains(out.String(), "horse") {
		t.Errorf("exit status %d:\n%s", status, &out)
	}
	if _, err := store.Get("new"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the check has stored a secret: %v", err)
	}
}
