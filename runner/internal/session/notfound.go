package session

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// exposeMissing fails the probe of a module that has lacked a program. Its output would pass for an answer.
func (b *Batch) exposeMissing(w wire.Result) wire.Result {
	if w.Kind != Probed || w.Status != 0 || w.Stderr == "" {
		return w
	}
	ofModule := func(p Probe) bool { return p.ID == w.Task && p.hasLogin() }
	if said := program.MissingProgram(w.Stderr); said != "" && slices.ContainsFunc(slices.Concat(b.Probes, b.Then), ofModule) {
		w.Status, w.Stderr = 127, said+"\n"
	}
	return w
}
