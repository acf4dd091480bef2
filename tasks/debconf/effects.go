package debconf

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
)

// Effects implements [tasks.Declarer].
func (a Answers) Effects(string) tasks.Effects {
	var e tasks.Effects
	for _, answer := range a.Answers {
		e = part.Managing(e, tasks.Kind("debconf question").Of(answer.Question))
	}
	e.Reads = append(e.Reads, tasks.Package.Of(a.Package)...)
	if a.Reconfigure { // this runs the same scripts as an installation
		e.Alters = append(e.Alters, tasks.Package.Of(a.Package)...)
	}
	return e
}
