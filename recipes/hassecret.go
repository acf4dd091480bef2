package recipes

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// allowPlaceholders drops each [UnrevealedError] if the play has no secret, since the
// placeholder is then ordinary text. It still warns if the placeholder appears
// as a setting's value, because a recipe may hold a secret that the play cannot
// see.
func (p *Play) allowPlaceholders() {
	printed := func(err error) bool { return errors.As(err, new(*UnrevealedError)) }
	if p.faults == nil || !slices.ContainsFunc(p.faults.Errors, printed) || p.hasSecret() {
		return
	}
	for _, err := range p.faults.Errors {
		var e *UnrevealedError
		if errors.As(err, &e) && e.value {
			p.Warn("%s", warning.SecretPlaceholder.Label(e.Error()))
		}
	}
	p.faults.Errors = slices.DeleteFunc(p.faults.Errors, printed)
}

// hasSecret reports whether anything in the play prints as "(secret)": a
// parameter (even an empty one), a secret that a role has read or a task holds,
// or a value that the inventory masks.
func (p *Play) hasSecret() bool {
	return p.secretive.Load() || len(p.KnownSecrets()) > 0 || len(p.Concealed()) > 0 ||
		slices.ContainsFunc(p.Stages, (*Stage).hasSecret) ||
		p.Inventory != nil && slices.ContainsFunc(roster.Hosts(p.Inventory), masksSomething)
}

func (s *Stage) hasSecret() bool {
	return slices.ContainsFunc(s.work(), func(work any) bool { return holdsSecret(work, false) })
}

// work returns the tasks and actions of all hosts, including those of rolling updates.
func (s *Stage) work() (all []any) {
	for _, h := range s.Hosts {
		for _, w := range h.Work {
			all = append(all, w.Task)
		}
		for _, hd := range h.Handlers {
			all = append(all, hd.Action)
		}
		for _, r := range h.rollings() {
			for _, t := range r.enclosing() {
				all = append(all, t)
			}
		}
	}
	return all
}

// holdsSecret reports whether a value contains a secret at any depth. Empty
// secrets count only if empty is true.
func holdsSecret(value any, empty bool) bool {
	full := func(s sh.Secret) bool { return !s.IsZero() }
	if s, ok := value.(tasks.Secretive); ok && slices.ContainsFunc(s.Secrets(), full) {
		return true
	}
	var s search
	secret.Walk(value, s.visit)
	return s.set || empty && s.secrets
}

// masksSomething reports whether the inventory shows "(secret)" in place of a
// password or a variable of the host.
func masksSomething(h inventory.Host) bool {
	c := h.Connection
	if c.Password+c.PrivateKey+c.Passphrase+c.Become.Password != "" {
		return true
	}
	for _, v := range h.Vars {
		if strings.Contains(v.String(), sh.Masked) {
			return true
		}
	}
	return false
}
