package converge

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/terse"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// approve asks [Config.Approve] about the change, which was planned from seen.
// Clearing a handler that is no longer needed takes no approval.
func (p plan) approve(seen string) error {
	h := p.item.host
	_, handler := p.item.handler()
	if h.fleet.cfg.Approve == nil || p.change.Empty() || handler && seen == recipes.PaidSince {
		return nil
	}
	e := p.event(report.Planned)
	e.Digest = p.digest()
	h.events.Mask.Event(&e)
	if err := h.fleet.cfg.Approve(e); err != nil {
		return &fault.RefusedError{Err: err}
	}
	return nil
}

// digest identifies the change, including what its diff does not show, without
// revealing secrets. For a task that has secrets only the diff counts, because they
// may be too short to be masked. Scripts do not count, so that a saved plan survives
// an upgrade of hrun.
func (p plan) digest() string {
	if p.change.Empty() {
		return ""
	}
	m := &p.item.host.events.Mask
	var texts []string
	for _, s := range p.change.Steps {
		if want, ok := terse.Want(s.Field, s.Was, s.Want); ok {
			was, want := m.Sides(s.Was, want)
			texts = append(texts, s.Field, was, want)
		}
	}
	if !hasSecrets(p.item.task) {
		texts = append(texts, definition(p.item.task))
	}
	sum := sha256.New()
	for _, text := range texts {
		text = m.Text(text)
		_, _ = fmt.Fprintf(sum, "%d %s\n", len(text), text)
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// hasSecrets ignores login passwords: one run may need them, and the next one not.
func hasSecrets(task tasks.Task) bool {
	work := any(task)
	if d, ok := task.(recipes.Debt); ok {
		work = d.Handler.Action
	}
	s, ok := work.(tasks.Secretive)
	return ok && slices.ContainsFunc(s.Secrets(), func(secret sh.Secret) bool { return !secret.IsZero() })
}
