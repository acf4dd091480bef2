// Package facts provides typed facts: information that recipes gather from
// hosts before deciding what to do. A fact is a probe and a parser for its
// output.
//
// A role requests a fact, and returns if it is not known yet. hrun then gathers
// it and builds the play again:
//
//	os, known := facts.OS().Of(h)
//	if !known {
//		return nil
//	}
//
// A fact is read once for each probe: at the start of the run, unless the recipe first asks for it after
// [recipes.Play.Result]. For values that the run itself produces, see [Use]. For --list-tasks,
// which contacts no host, the built-in facts are those of a typical Debian server.
//
// To define your own fact, create a [Fact] of any type.
package facts

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Fact is a value of type T that can be gathered from a host.
type Fact[T any] struct {
	Name string // unique among the facts of a host, such as "os"

	// Probe is a read-only script that prints the fact. It must exit non-zero if it
	// cannot read the state, which fails the host.
	Probe sh.Script

	// Parse converts the probe's output, and must be pure. An error fails the host
	// or, with [Use], the deferred task; see [ErrMissing].
	//
	// Each [sh.Secret] or [github.com/hrun-dev/hrun/tasks.Secretive] in the value,
	// at any depth, is masked in all later output of the run, as is the entire probe
	// output of a Fact[sh.Secret]. For any other type, an error is shown, so it must
	// not quote a secret.
	Parse func(printed string) (T, error)
}

// Of returns the fact for a host. If it is not known yet, Of requests it and
// returns false. If Parse fails, Of returns false and the host fails.
//
// A host that the run leaves out is not asked. If other hosts need the value, use [Fact.On].
func (f Fact[T]) Of(h *recipes.Host) (value T, known bool) {
	printed, known := h.Fact(f.Name, f.Probe)
	if !known {
		return f.assumed(program.PlayOf(h))
	}
	value, secrets, err := f.parse(printed)
	h.Conceal(secrets...)
	if err != nil {
		h.RefuseFact(f.Name, err)
		return value, false
	}
	return value, true
}

// On is like Of, for a fact that the whole recipe depends on. See
// [recipes.Play.Fact] for what happens if the host is unreachable.
func (f Fact[T]) On(p *recipes.Play, host inventory.Host) (value T, known bool) {
	printed, known := p.Fact(host, f.Name, f.Probe)
	if !known {
		return f.assumed(p)
	}
	value, secrets, err := f.parse(printed)
	p.Conceal(secrets...)
	if err != nil {
		p.RefuseFact(host, f.Name, err)
		return value, false
	}
	return value, true
}

// ErrMissing is returned by Parse for a value that does not exist yet, but will
// after another change.
var ErrMissing = errors.New("the value is missing")

// errSecret replaces an error that may quote a secret.
var errSecret = errors.New("the probe's output is invalid (not shown because it is secret)")

// parse returns the value and its secrets. It returns the secrets even on
// error.
func (f Fact[T]) parse(printed string) (value T, secrets []sh.Secret, err error) {
	value, err = f.Parse(printed)
	switch v := any(value).(type) {
	case sh.Secret:
		secrets = []sh.Secret{v, sh.NewSecret(printed)}
		if err != nil && !errors.Is(err, ErrMissing) {
			err = errSecret
		}
	default:
		secrets = secretsIn(v)
	}
	return value, secrets, err
}

// named adds the fact's name to an error.
func (f Fact[T]) named(err error) error { return fmt.Errorf("fact %s: %w", f.Name, err) }
