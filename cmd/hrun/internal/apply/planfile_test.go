package apply

import (
	"slices"
	"testing"

	"github.com/spf13/pflag"
)

// Every flag of apply controls either how a plan is applied, or what it does.
func TestFlagsWithPlan(t *testing.T) {
	what := []string{"limit", "check", "check-commands", "exit-code", "detailed-exit-code", "strict-check",
		"accept", "assert-idempotent", "list-hosts", "list-tasks", "list-tags", "tags", "skip-tags", "stage", "start-at-task", "step", "syntax-check", "prune", "prune-path"}
	var all []string
	Command(false).Flags().VisitAll(func(f *pflag.Flag) { all = append(all, f.Name) })
	given := slices.Sorted(slices.Values(slices.Concat(what, withPlan)))
	slices.Sort(all)
	if !slices.Equal(all, given) {
		t.Errorf("the flags of apply are\n%v, and those that are sorted out\n%v", all, given)
	}
}
