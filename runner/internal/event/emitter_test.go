package event

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/runner/report"
)

type warnings []string

func (w *warnings) Report(e report.Event) { *w = append(*w, e.WarningName+": "+e.Warning) }

func TestJoinedWarningsAreAcceptedOneByOne(t *testing.T) {
	joined := warning.Join(warning.ServiceInterruption.Label("a"), warning.FencingOff.Label("b"))
	for accepted, want := range map[warning.Name]warnings{
		warning.ServiceInterruption: {"fencing-off: b"},
		warning.FencingOff:          {"service-interruption: a"},
		warning.SplitBrain:          {"service-interruption: a", "fencing-off: b"},
	} {
		var got warnings
		em := Emitter{Reporter: &got, Accepted: func(_ string, name warning.Name) bool { return name == accepted }}
		em.WarnOf("web", joined)
		if !slices.Equal(got, want) {
			t.Errorf("with %s accepted: got %q, want %q", accepted, got, want)
		}
	}
}
