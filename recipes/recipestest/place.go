package recipestest

import (
	"iter"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// place is a task and the host that it runs on.
type place struct {
	at
	task     tasks.Task
	of, name string // the host whose work it is, and what it is called there
}

func placeOf(host string, t tasks.Task) place {
	p := place{at{host, t.Probe()}, t, host, t.String()}
	if t, ok := t.(recipes.Delegated); ok {
		p.at, p.task = at{t.Host.Name, t.Probe()}, t.Task
	}
	return p
}

// places returns where a task is probed. For a deferred task, that is every queried
// host, and its own host for Unless.
func places(host string, t tasks.Task) []place {
	late, ok := t.(recipes.Late)
	if !ok {
		return []place{placeOf(host, t)}
	}
	all := make([]place, len(late.From))
	for i, in := range late.From {
		all[i] = place{at{in.Name, late.Source}, t, host, late.Name}
	}
	if late.Unless != nil {
		all = append(all, placeOf(host, late.Unless))
	}
	return all
}

// placesOf yields the play's tasks in order, and whether each one runs before or after
// the work of a rolling update.
func placesOf(play *recipes.Play) iter.Seq2[place, bool] {
	return func(yield func(place, bool) bool) {
		for _, s := range play.Stages {
			for _, seg := range s.Segments() {
				for _, h := range s.Hosts {
					part := seg.Of[h.Name]
					if part == nil {
						continue
					}
					for i, ws := range [][]recipes.Work{part.Work, part.Passed, part.Before, part.After, part.Gate} {
						for _, w := range ws {
							for _, p := range places(h.Name, w.Task) {
								if !yield(p, i > 1) {
									return
								}
							}
						}
					}
				}
			}
		}
	}
}
