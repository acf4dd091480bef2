package converge

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/report"
)

// A recipe gets the output of a command only after that has been reported, and may then make a secret of it. The
// source does not always show that in advance, so the run tells the user who has to replace the secret.

// shownOutput is what an event had of a task's output.
type shownOutput struct {
	task   string
	pieces []string // between the secrets that were masked
}

// noteShownOutput keeps the output in an event, if the recipe gets it too.
func (it *item) noteShownOutput(e report.Event) {
	if !it.resultUsed {
		return
	}
	streams := []string{e.Stdout, e.Stderr}
	if e.Command != nil && !it.mayBeSecret {
		streams = append(streams, e.Command.Stdout, e.Command.Stderr)
	}
	shown := shownOutput{task: it.step.Mention()}
	for _, text := range streams {
		if text != "" {
			shown.pieces = append(shown.pieces, strings.Split(it.host.events.Mask.Text(text), secret.Placeholder)...)
		}
	}
	if len(shown.pieces) > 0 {
		it.owner.shown = append(it.owner.shown, shown)
	}
}

// WarnOfShownSecrets names the tasks whose reported output has a value that is a secret by now. No host may be at work.
func (f *Fleet) WarnOfShownSecrets() {
	mask := &f.cfg.Events.Mask
	mask.Refresh()
	hasSecret := func(text string) bool { return mask.Certain().Text(text) != text }
	for _, h := range f.Hosts() {
		for _, s := range h.shown {
			if slices.ContainsFunc(s.pieces, hasSecret) {
				h.events.WarnOf(h.Name, warning.SecretShown.Labelf("%s: the output of %s was reported before the recipe made a part of it secret; "+
					"replace that secret if the output is logged, as with -vv or JSON, and get it with command.Read", h.Name, s.task))
			}
		}
	}
}
