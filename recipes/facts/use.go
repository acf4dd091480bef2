package facts

import (
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// Use adds a deferred task to h that is built from a value on the host from,
// which may be h itself. The value is read during the run, after all earlier
// stages have finished on all hosts. An error from Parse or task fails the
// task. In check mode, a Parse error such as [ErrMissing] leaves the task
// waiting if changes are planned. If the task changes the host, it notifies the
// handlers.
//
// The task is reported as name, not under its own name.
func Use[T any](h *recipes.Host, fact Fact[T], from inventory.Host, name string, task func(T) (tasks.Task, error), notify ...*recipes.Handler) {
	h.DoThen(recipes.Deferred{
		Name:   name,
		From:   []inventory.Host{from},
		Source: fact.Probe,
		Make: func(answers []recipes.Answer) (made recipes.Resolved, err error) {
			if err := answers[0].Err; err != nil {
				return made, err
			}
			value, secrets, err := fact.parse(answers[0].Printed)
			made.Secrets = secrets
			if err != nil {
				return made, fmt.Errorf("%w (on %s)", fact.named(err), from.Name)
			}
			made.Task, err = task(value)
			if err != nil {
				err = fmt.Errorf("using fact %s: %w", fact.Name, err)
			}
			return made, err
		},
	}, notify...)
}
