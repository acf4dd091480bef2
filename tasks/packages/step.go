package packages

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// transactionStep returns the step that installs, upgrades and removes packages. was
// and want have a line for each: its name, and its state or version.
func transactionStep(was, want []string, do sh.Script) tasks.Step {
	s := tasks.Step{Op: tasks.Update, Field: "packages", Was: strings.Join(was, "\n"), Want: strings.Join(want, "\n"), Do: do}
	install, remove := inState(want, installed), inState(want, notInstalled)
	switch missing := inState(was, notInstalled); len(want) {
	case len(missing): // with or without a version
		s.Op, install = tasks.Create, missing
	case len(remove):
		s.Op = tasks.Remove
	}
	if len(install)+len(remove) < len(want) {
		return s // the versions say more than a verb
	}
	var planned, done []string
	if names := strings.Join(install, " "); names != "" {
		planned, done = append(planned, "would install "+names), append(done, "installed "+names)
	}
	if names := strings.Join(remove, " "); names != "" {
		planned, done = append(planned, "would remove "+names), append(done, "removed "+names)
	}
	s.Summary = tasks.Summary{
		Planned: strings.Join(planned, ", "), Done: strings.Join(done, ", "),
		Complete: s.Op == tasks.Create && len(inState(want, installed)) == len(want),
	}
	return s
}

// inState returns the names of the packages whose lines have the state.
func inState(lines []string, state string) (names []string) {
	for _, line := range lines {
		if name, is, _ := strings.Cut(line, " "); is == state {
			names = append(names, name)
		}
	}
	return names
}
