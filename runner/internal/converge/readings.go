package converge

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// A play may detect a change by itself:
//
//	- {stat: {path: /etc/app}, register: old}
//	- {template: {src: app.j2, dest: /etc/app}, register: new}
//	- {command: app reload, when: old.stat.checksum != new.checksum}
//
// No marker can make that condition hold after an undo. So the host record says which changes follow a reading of
// their path, and which commands depend on such a reading.

// readings has the paths that the tasks of one host have read into a result. The zero value has none.
type readings struct {
	readers  map[effect.Resource][]string // the places of those tasks
	outdated map[string][]string          // by the place of a reader: those of the tasks that have changed its paths since
}

// scripted is a command. Its own effects leave out what only decides its output.
type scripted interface{ Footprint() effect.Effects }

// add notes what a plan's task reads.
func (r *readings) add(p plan) {
	it := p.item
	if !it.host.record.on || !it.resultIsUsed() || it.task == nil {
		return
	}
	e := it.effects(p.from)
	if managedPaths(e) != nil {
		return
	}
	if command, is := innermost(it.task).(scripted); is {
		e = command.Footprint()
	}
	for _, read := range slices.Concat(e.Reads, e.Alters) {
		if read.Kind == effect.Mentioned {
			read.Kind = effect.Path
		}
		if path.IsAbs(read.Name) {
			read.Name = path.Clean(read.Name)
			set(&r.readers, read, appendNew(r.readers[read], it.place()))
		}
	}
}

// outdate notes that the task at a place changes some paths and trees. It reports whether another one has read any.
func (r *readings) outdate(place string, names []string) (wasRead bool) {
	for read, readers := range r.readers {
		overlaps := func(name string) bool {
			return name == read.Name || strings.HasPrefix(read.Name, name+"/") || read.Kind == effect.Tree && strings.HasPrefix(name, read.Name+"/")
		}
		if !slices.ContainsFunc(names, overlaps) {
			continue
		}
		for _, reader := range readers {
			if reader != place {
				set(&r.outdated, reader, appendNew(r.outdated[reader], place))
				wasRead = true
			}
		}
	}
	return wasRead
}

// causes returns the places of the changes that the item's condition may have detected.
func (r *readings) causes(it *item) (places []string) {
	for _, reader := range it.step.Ordering().DependsOn {
		places = append(places, r.outdated[reader]...)
	}
	return places
}

func appendNew(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}
