package program

import (
	"context"
	"time"
)

type planAgeKey struct{}

// WithPlanAge returns a context for building a play that applies a saved plan of that age. What was
// recent enough when the plan was made, such as package lists, then still is.
func WithPlanAge(ctx context.Context, age time.Duration) context.Context {
	return context.WithValue(ctx, planAgeKey{}, age)
}

// PlanAge returns the age that [WithPlanAge] has set, or 0.
func PlanAge(ctx context.Context) time.Duration {
	age, _ := ctx.Value(planAgeKey{}).(time.Duration)
	return age
}

type forPlanKey struct{}

// WithPlan returns a context for building a play whose check is saved as a plan, or compared with one.
// A runner.Job does that itself. If it is prepared in such a context, it need not build the play again.
func WithPlan(ctx context.Context) context.Context {
	if ForPlan(ctx) {
		return ctx
	}
	return context.WithValue(ctx, forPlanKey{}, true)
}

// ForPlan reports whether the context comes from [WithPlan].
func ForPlan(ctx context.Context) bool { return ctx.Value(forPlanKey{}) != nil }
