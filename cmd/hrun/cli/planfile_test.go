package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/recipes/secrets"
)

// Every flag of apply says either how a plan is carried out, or what is done.
func TestFlagsWithPlan(t *testing.T) {
	what := []string{"limit", "check", "exit-code", "assert-idempotent", "list-hosts", "list-tasks", "list-tags", "tags", "skip-tags", "stage"}
	var all []string
	(&Program{}).apply().Flags().VisitAll(func(f *pflag.Flag) { all = append(all, f.Name) })
	given := slices.Sorted(slices.Values(slices.Concat(what, withPlan)))
	if slices.Sort(all); !slices.Equal(all, given) {
		t.Errorf("the flags of apply are\n%v, and those that are sorted out\n%v", all, given)
	}
}

// A key beside an inventory that only a plan names may have been put there for it.
func TestForeignKey(t *testing.T) {
	dir := t.TempDir()
	store := secrets.New(secrets.Beside(dir), false)
	if foreignKey([]string{dir}, nil) {
		t.Error("there is no key yet")
	}
	if _, err := store.Secret(planKey, planKeySize); err != nil {
		t.Fatal(err)
	}
	if foreignKey([]string{dir}, trustedUsers()) || !foreignKey([]string{"web1,web2", dir}, nil) {
		t.Error("a key is not judged by its owner")
	}
	key := filepath.Join(secrets.Beside(dir), planKey)
	if err := os.Rename(key, key+".age"); err != nil {
		t.Fatal(err)
	}
	if !foreignKey([]string{dir}, nil) {
		t.Error("the owner of an encrypted key is not looked at")
	}
}
