package ansible_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

// What Ansible does with the first seeds is recorded. After a change to the generator, run:
//
//	go test -tags lab,soak -run TestSoakStructureRecordings -update
const recordedStructures = 12

func TestStructure(t *testing.T) {
	playbooktest.Replay(t, structureCases(t, 0, recordedStructures))
}

// structureCases generates the cases of n seeds. Those that are recorded get a link to their recording.
func structureCases(t *testing.T, first, n uint64) []playbooktest.Case {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	recordings, err := filepath.Abs("testdata/structure")
	must(err)
	dir := filepath.Join(t.TempDir(), "seed")
	must(os.Mkdir(dir, 0o755))
	for seed := first; seed < first+n; seed++ {
		must(os.WriteFile(filepath.Join(dir, fmt.Sprint(seed, ".txtar")), []byte(randomStructure(seed)), 0o644))
		if name := fmt.Sprint(seed, ".recorded"); seed < recordedStructures {
			must(os.Symlink(filepath.Join(recordings, name), filepath.Join(dir, name)))
		}
	}
	return playbooktest.Load(t, filepath.Dir(dir), func(playbooktest.Case) bool { return true })
}
