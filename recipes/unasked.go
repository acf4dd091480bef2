package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// A host that the run leaves out is not asked for the facts of its own roles, since it may be down. But a
// role may collect them for other hosts, as for a list of peers.

// unknownFact is a fact that a role has asked its host for in vain.
type unknownFact struct {
	host, name string
	caller     program.Caller
}

func (h *Host) noteUnknownFact(name string) {
	p := h.play
	if p.Filtered() || !program.BuildOf(p.Context()).Selects(h.Name) {
		p.asked.unknown = append(p.asked.unknown, unknownFact{h.Name, name, program.UserSite()})
	}
}

// warnOfUnaskedFacts names the lines that store a fact which the run does not gather.
func (p *Play) warnOfUnaskedFacts() {
	seen := map[program.Caller]bool{}
	for _, f := range p.asked.unknown {
		gathers := func(n Need) bool {
			return n.Host.Name == f.host && n.Name == f.name && (n.All || program.BuildOf(p.Context()).Selects(f.host))
		}
		if f.caller == 0 || seen[f.caller] || slices.ContainsFunc(p.asked.needs, gathers) {
			continue
		}
		seen[f.caller] = true
		file, line := f.caller.Position()
		if stored := p.sourceFile(file).StoredFact(line); stored != 0 {
			p.Warn("%s", warning.UnselectedResult.Labelf("%s: line %d stores the fact %s, but not for hosts that this run leaves out, such as %s; if other hosts need it, use Fact.On",
				f.caller.Short(), stored, f.name, f.host))
		}
	}
}
