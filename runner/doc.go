// Package runner runs recipes and commands on hosts. No other package connects to them.
//
// A [Client] does for a Go program what the hrun command does for a person:
//
//	c := runner.New(inv, runner.Options{})
//	result, err := c.Apply(ctx, recipe)
//
// docs/go/library.md is the guide, and docs/internals/design.md describes the packages behind this one.
package runner
