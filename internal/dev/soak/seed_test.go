package soak

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestSeedFollowsTheCommittedFiles(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	if seed := SeedOfSource(t.Context(), dir); seed == SeedOfSource(t.Context(), dir) {
		t.Errorf("outside a repository, two runs have the seed %d", seed)
	}
	commit := func(content string) uint64 {
		cmd := exec.Command("sh", "-ec", `git init -q; echo "$0" >file; git add file
git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m change`, content)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return SeedOfSource(t.Context(), dir)
	}
	if first, same, other := commit("a"), commit("a"), commit("b"); first != same || first == other {
		t.Errorf("got %d, then %d for the same files and %d for others", first, same, other)
	}

	t.Chdir(dir)
	t.Setenv("HRUN_SEED", "")
	plain := Random(t).Uint64()
	t.Setenv("HRUN_SEED", fmt.Sprint(SeedOfSource(t.Context(), dir)))
	if underMage := Random(t).Uint64(); plain != underMage {
		t.Errorf("go test draws %d, but mage test draws %d", plain, underMage)
	}
}
