package alternatives

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// Effects implements [tasks.Declarer].
func (a Choice) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of("/etc/alternatives/" + a.Name))
	e.Reads = append(e.Reads, tasks.Path.Of(a.Path)...)
	e.Alters = append(e.Alters, tasks.Path.Of(cmp.Or(a.Link, "/usr/bin/"+a.Name))...)
	for _, f := range a.Followers {
		e.Alters = append(e.Alters, tasks.Path.Of(f.Link)...)
	}
	return e
}
