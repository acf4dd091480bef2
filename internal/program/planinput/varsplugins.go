package planinput

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// A vars plugin is asked again when a run adds a host or changes its groups. No file has those answers, so
// a plan pins the ones that its check has got.

const ofPlugins = " from vars plugins"

// AddAnswer adds what a vars plugin has given a host during the run.
func (in *Inputs) AddAnswer(name, host string, n value.Node) {
	in.Deferred().AddVariable(name+ofPlugins, map[string]value.Node{host: n})
}

// Answer admits a variable of a host. N is nil unless a vars plugin has set it during the run.
func (g *Guard) Answer(by Reader, name, host string, n *value.Node) error {
	input := Variable + name + ofPlugins
	how := g.changed[input]
	if how == "" && n != nil && !g.deferred.parts[input][sumOfPart(variablePart(host, *n))] {
		how = Unpinned
	}
	return g.admit(by, Difference{Input: Variable + name, How: how})
}

func variablePart(host string, n value.Node) string {
	var text strings.Builder
	n.At(value.Place{}).Fingerprint(&text)
	return host + "\x00" + text.String()
}
