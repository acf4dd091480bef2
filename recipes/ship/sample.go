package ship

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/shipfact"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func isSimulated(h *recipes.Host) bool {
	return program.BuildOf(program.PlayOf(h).Context()).Simulation.Active
}

// sampledUnitFile has the same probe for all releases, since a simulation only then lets a
// switch and its rollback see each other's file.
type sampledUnitFile struct{ systemd.UnitFile }

func (f sampledUnitFile) Probe() sh.Script { return systemd.UnitFile{Name: f.Name}.Probe() }

// sampledStart leaves the unit enabled, since the task that enables it has the same name, and so
// gets this sample in a later play.
type sampledStart struct{ systemd.Unit }

func (s sampledStart) Sample() (before, after string) { return systemd.Running(s.Name).Sample() }

// sampledGuard is the guard of a simulated host.
type sampledGuard struct {
	guard
	sample program.FactSample `definition:"-" digest:"-"`
}

func (g sampledGuard) SampleFact() program.FactSample { return g.sample }

// sampled lets a simulation know the state after a release and after its rollback. Any other failure
// of an upgrade leaves it unknown.
func (r rollout) sampled(h *recipes.Host, g guard, history []string) sampledGuard {
	after := map[string]string{r.saveHistory(history).String(): r.printed(history, history)}
	if len(r.found.healthy) > 0 && !r.isLatest() {
		after[g.String()] = ""
	}
	play := program.PlayOf(h)
	first := program.PerBuild(play.Context(), place{play, h.Name, r.Name}, func() *recipes.Host { return h })
	if first == h { // otherwise an earlier stage may have written the history
		rolledBack := healthy{service: r.Service, again: true}.await().String()
		after[rolledBack] = r.printed(r.found.healthyNames(), append(slices.Clone(r.found.present), r.to.name))
	}
	return sampledGuard{g, program.FactSample{Name: shipfact.Name(r.Name), After: after}}
}

// printed returns what [Service.probe] prints on a host that runs the first release of the history.
func (r rollout) printed(history, present []string) string {
	text := "machine " + r.found.machine + "\n" + withKeyword("history", historyText(history))
	for _, name := range slices.Compact(slices.Sorted(slices.Values(present))) {
		text += "release " + name + "\n"
		kept, _ := r.found.kept(name)
		if name == r.to.name {
			kept = r.to
		}
		if name == r.to.name && r.Release == "" || slices.Contains(r.found.sameSecrets, name) {
			text += "same " + r.secretsSum() + "\n" // the next play may have other secrets
		}
		text += withKeyword("unit", kept.unit)
	}
	return text
}

func withKeyword(keyword, lines string) (text string) {
	for line := range strings.Lines(lines) {
		text += keyword + " " + strings.TrimSuffix(line, "\n") + "\n"
	}
	return text
}
