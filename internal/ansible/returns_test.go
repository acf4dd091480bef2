package ansible_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/moduledoc"
	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestReturnValues(t *testing.T) {
	testenv.NeedRoot(t)
	cases := playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool { return c.Area == "files" && c.Name == "read" })
	compareReturnValues(t, cases, func(module string) bool { return module == "slurp" || module == "stat" })
}

// compareReturnValues requires that "hrun doc" has the keys that the modules return in the
// cases, and for the modules that those cover, no others.
func compareReturnValues(t *testing.T, cases []playbooktest.Case, covered func(module string) bool) {
	docs, err := moduledoc.All()
	if err != nil {
		t.Fatal(err)
	}
	returned := playbooktest.Returned(t, cases)
	common := []string{"changed", "failed", "msg", "skipped", "warnings", "attempts", "ansible_loop_var", "changed_when_result", "failed_when_result"}
	for _, d := range docs {
		module, documented := d.Names[0], slices.Clone(common)
		for _, r := range d.Returns() {
			for key := range strings.SplitSeq(r.Name, ", ") {
				if covered(module) && !returned[module][key] {
					t.Errorf("no case shows that %s returns %s", module, key)
				}
				outer, _, _ := strings.Cut(key, ".")
				documented = append(documented, outer)
			}
		}
		for key := range returned[module] {
			if !strings.Contains(key, ".") && !slices.Contains(documented, key) {
				t.Errorf("modules.yaml does not say that %s returns %s", module, key)
			}
		}
	}
}
