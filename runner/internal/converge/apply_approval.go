package converge

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/definition"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/terse"
	"github.com/hrun-dev/hrun/runner/report"
)

// Proposal is a step that [Config.Consent] is asked about.
type Proposal struct {
	Stage  string
	Next   bool // as for [Config.Planned]
	Counts bool // it may count as a change
}

// reviewed reports whether changes need approval.
func (f *Fleet) reviewed() bool {
	return f.cfg.Planned != nil || f.cfg.Approve != nil || f.cfg.Consent != nil
}

// approve refuses to overwrite an edit on request, and asks [Config.Planned], [Config.Consent] and
// [Config.Approve] about the change.
// Clearing a handler that is no longer needed takes no approval.
func (p plan) approve(next bool) (err error) {
	h := p.item.host
	err = p.refusalOfEdits()
	if err != nil {
		return err
	}
	obsoleteHandler := p.item.marker() != nil && p.from == program.Satisfied
	if !h.fleet.reviewed() || p.change.Empty() || p.item.silent() || obsoleteHandler {
		return nil
	}
	e := p.event(report.Planned)
	e.Digest = p.digest()
	h.events.Mask.Event(&e)
	harmless := p.change.Waits || p.item.housekeeping()
	if planned := h.fleet.cfg.Planned; planned != nil {
		marked := e
		marked.Harmless = harmless
		err = planned(marked, next)
	}
	if consent := h.fleet.cfg.Consent; consent != nil && err == nil && !harmless {
		err = consent(Proposal{Stage: p.item.stage, Next: next, Counts: p.mayCount()})
	}
	if approve := h.fleet.cfg.Approve; approve != nil && err == nil {
		err = approve(e)
	}
	if err != nil {
		return &fault.RefusedError{Err: err}
	}
	return nil
}

// digest identifies the change, including what its diff does not show, without
// revealing secrets. For a task that has secrets only the diff counts, because they
// may be too short to be masked, and for a hidden one nothing of it. Scripts do not count, so that a saved plan survives
// an upgrade of hrun.
func (p plan) digest() string {
	if p.change.Empty() {
		return ""
	}
	if p.item.step.Hidden || p.item.step.Bridged {
		return p.item.step.Source
	}
	m := p.item.host.events.Mask.Certain()
	var texts []string
	for _, s := range p.change.Steps {
		if want, ok := terse.Want(s.Field, s.Was, s.Want); ok {
			was, want := m.Sides(s.Was, want)
			texts = append(texts, s.Field, was, want)
		}
	}
	texts = append(texts, definition.Texts(p.item.step, p.item.task)...)
	for _, s := range p.item.step.Covers { // a check cannot show them all
		texts = append(append(texts, s.Title), definition.Texts(s, s.Task)...)
	}
	return p.item.host.fleet.cfg.Moved.Digest(func(translated func(string) string) string {
		sum := sha256.New()
		for _, text := range texts {
			text = m.Text(translated(text))
			_, _ = fmt.Fprintf(sum, "%d %s\n", len(text), text)
		}
		return hex.EncodeToString(sum.Sum(nil))
	})
}

// tellArguments gives [Config.Defined] what the digest of a change leaves out because of secrets or no_log.
func (p plan) tellArguments(change report.Event) {
	it := p.item
	tell := it.host.fleet.cfg.Defined
	if tell == nil || change.Digest == "" || it.step.Bridged {
		return
	}
	text := definition.BesidesSecrets(it.step, it.task)
	if it.step.Hidden {
		all, _ := definition.Lasting(it.step, it.task)
		text += all
	}
	for _, s := range it.step.Covers {
		text += definition.BesidesSecrets(s, s.Task)
	}
	if text != "" {
		tell(change, it.host.events.Mask.Certain().Text(text), it.step.Hidden)
	}
}
