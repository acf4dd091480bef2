package doccmd_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

// usages returns the examples of "hrun doc", by the names that they are for. "go tool mage docs"
// copies the body of each function in the files usage_*_test.go, without its last line.
func usages() map[string]recipes.RoleFunc {
	all := map[string]recipes.RoleFunc{}
	for _, some := range []map[string]recipes.RoleFunc{fileUsages(), packageUsages(), serviceUsages(), scriptUsages(), systemUsages()} {
		maps.Copy(all, some)
	}
	return all
}

type onWeb struct{ role recipes.Role }

func (r onWeb) Build(p *recipes.Play) error { return p.On("web", r.role) }

func TestUsagesBuild(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../../tasks/repository/testdata")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for _, name := range []string{"bin/shop", "site/index.html", "motd.tmpl", "roles/shop/templates/shop.ini.j2"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte("text\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	inv := recipestest.Inventory(t, `
web:
  hosts: {web1: }
  vars:
    api_key: correct horse
    db_password: battery staple
    deploy_keys: &keys [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA]
    git_host_keys: *keys
`)
	known := recipes.Facts{"web1": {facts.CPUs().Name: "2\n"}}
	for names, role := range usages() {
		t.Run(names, func(t *testing.T) {
			play := recipestest.BuildKnowing(t, known, inv, onWeb{role})
			if len(play.Stages[0].Hosts[0].Work) == 0 {
				t.Error("it adds no task")
			}
		})
	}
}
