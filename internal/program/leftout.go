package program

import (
	"context"

	"github.com/hrun-dev/hrun/tasks"
)

// LeftOut is a rule for the case that a filter leaves out a task of a host.
type LeftOut struct {
	Host string
	Task string // its title

	HoldsBack func(tasks.Action) bool // the handlers, in any stage, that then stay pending; may be nil
	Why       string                  // completes "since", in the warning; may be empty if HoldsBack is nil
	Warning   string                  // for the case that the rule gives no other; may be empty

	Instead tasks.Task // is added after the host's other work in the task's stage, if there is any; may be nil
}

type leftOutRules struct{ all []LeftOut }

func rulesOf(ctx context.Context) *leftOutRules {
	return PerBuild(ctx, struct{}{}, func() *leftOutRules { return &leftOutRules{} })
}

// AddLeftOut adds a rule to the running build, unless it has no effect.
func AddLeftOut(ctx context.Context, rule LeftOut) {
	if rule.HoldsBack != nil || rule.Instead != nil || rule.Warning != "" {
		rules := rulesOf(ctx)
		rules.all = append(rules.all, rule)
	}
}

// LeftOutRules returns those of the running build.
func LeftOutRules(ctx context.Context) []LeftOut { return rulesOf(ctx).all }
