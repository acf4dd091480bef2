package plans

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

// The options of package managers that change what else is installed or removed.
var (
	installOptions = lazyregexp.New(`--(no-)?install-recommends|install_weak_deps=\w+`)
	removalOptions = lazyregexp.New(`\bpurge\b`)
)

// packages reads a step that has a line for each package: its name, and its state or version.
// The task cannot tell that, since it depends on what the host has and on what its repositories offer.
func (r reader) packages(step tasks.Step) {
	const absent = "not-installed"
	for line := range strings.SplitSeq(step.Want, "\n") {
		name, want, _ := strings.Cut(line, " ")
		verb := "upgrade"
		switch {
		case want == absent:
			verb = "remove"
		case want == "installed" || slices.Contains(strings.Split(step.Was, "\n"), name+" "+absent):
			verb = "install"
		}
		if strings.Contains(string(step.Do), name+"="+want) { // otherwise it is only today's version
			verb += " " + want
		}
		res := r.resource(subject{string(effect.Package), name})
		options := installOptions
		res.then(change, verb)
		if want == absent {
			options = removalOptions
		}
		if given := options().FindString(string(step.Do)); given != "" { // the host may have it as its default
			res.attributes["options"] = attribute{value: strings.TrimPrefix(given, "--"), dialect: "options"}
		}
	}
}
