package runner_test

import (
	"regexp"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// passwordFile writes the password of its name.
type passwordFile string

func (name passwordFile) Build(p *recipes.Play) error {
	clientFiles(p, p.Password(string(name)).Reveal())
	return nil
}

func TestGeneratedPassword(t *testing.T) {
	for _, commandLine := range []bool{false, true} {
		inv, store := clientHosts(t, "a"), secrets.New(t.TempDir()+"/secrets", false)
		if err := store.Set("binary", sh.NewSecret("\xff\x00key")); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"new", "binary"} {
			job, err := runner.New(inv, runner.Options{Secrets: store, CommandLine: commandLine}).Prepare(t.Context(), passwordFile(name))
			if err != nil {
				t.Fatal(err)
			}
			_, err = job.Apply(t.Context())
			password := clientOut(inv)
			if err != nil || !regexp.MustCompile(`^[A-Za-z0-9]{32}$`).MatchString(password) || runner.Mask(password, job.Secrets()...) != sh.Masked {
				t.Errorf("%s: %q is not a masked password: %v", name, password, err)
			}
			want := map[string]string{"new": password, "binary": "\xff\x00key"}[name]
			if stored, err := store.Get(name); stored.Reveal() != want {
				t.Errorf("%s: the store has %q, %v", name, stored.Reveal(), err)
			}
		}
	}
}
