package converge

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
)

// A play may detect a change by itself:
//
//	- {stat: {path: /etc/app}, register: old}
//	- {template: {src: app.j2, dest: /etc/app}, register: new}
//	- {command: app reload, when: old.stat.checksum != new.checksum}
//
// No marker can make that condition hold after an undo, nor one on new.diff. So the log that has a change also
// names the commands that depend on it in such a way, wherever they have run.

// readings knows which results of a run show the state from before a change. The zero value has none.
type readings struct {
	mu      sync.Mutex
	readers map[string]map[effect.Resource][]reader // by host
	shown   map[reading]map[string][]cause          // by the host that has the result
	unsent  map[markerSite][]sequel                 // see [Fleet.RecordSequels]
}

// reader is a task of a host.
type reader struct{ owner, place, name string }

// readerOf also takes the first word of the title, since a line may have several tasks.
func readerOf(it *item) reader {
	name, _, _ := strings.Cut(it.step.Title, " ")
	return reader{it.owner.Name, it.place(), name}
}

// reading is the result of the task at a place: what that has read, or the details of its own change.
type reading struct {
	place   string
	details bool
}

// cause is a recorded change.
type cause struct {
	site  markerSite
	place string
}

// sequel is a command that has run because of the change at a place.
type sequel struct{ title, place string }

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
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, read := range slices.Concat(e.Reads, e.Alters) {
		if read.Kind == effect.Mentioned {
			read.Kind = effect.Path
		}
		if path.IsAbs(read.Name) {
			read.Name = path.Clean(read.Name)
			addTo(&r.readers, it.host.Name, read, readerOf(it))
		}
	}
}

// outdate notes that an item changes some paths and trees. It reports whether another task has read any.
func (r *readings) outdate(it *item, names []string) (wasRead bool) {
	change := cause{markerSiteOf(it.host), it.place()}
	r.mu.Lock()
	defer r.mu.Unlock()
	if it.resultIsUsed() {
		addTo(&r.shown, reading{place: change.place, details: true}, it.owner.Name, change)
	}
	for read, readers := range r.readers[it.host.Name] {
		overlaps := func(name string) bool {
			return name == read.Name || hostrecord.Below(read.Name, name) || read.Kind == effect.Tree && hostrecord.Below(name, read.Name)
		}
		if !slices.ContainsFunc(names, overlaps) {
			continue
		}
		for _, by := range readers {
			if by.place != change.place || by.name != readerOf(it).name {
				addTo(&r.shown, reading{place: by.place}, by.owner, change)
				wasRead = true
			}
		}
	}
	return wasRead
}

// causes returns the changes that the item's condition may have detected.
func (r *readings) causes(it *item) (all []cause) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, d := range it.step.Ordering().DependsOn {
		for _, details := range slices.Compact([]bool{false, d.Details}) {
			byOwner := r.shown[reading{d.Place, details}]
			if !d.AnyHost {
				all = append(all, byOwner[it.owner.Name]...)
				continue
			}
			for _, causes := range byOwner {
				all = append(all, causes...)
			}
		}
	}
	return slices.DeleteFunc(all, func(c cause) bool { return c.place == "" })
}

// mayHaveCause also counts the changes that another worker may have made.
func (r *readings) mayHaveCause(it *item) bool {
	return len(r.causes(it)) > 0 || slices.Contains(it.step.Ordering().DependsOn, program.Dependency{OtherWorker: true})
}

// noteSequel returns [hostrecord.Change.Causes] for a plan, and keeps the causes in other records for later.
func (r *readings) noteSequel(p plan) (places []string) {
	h := p.item.host
	causes := r.causes(p.item)
	if len(causes) == 0 || !p.work().NeedsCause {
		return nil
	}
	title := h.record.identify(p).Task
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range causes {
		place := h.record.inProject(c.place)
		if c.site == markerSiteOf(h) {
			places = appendNew(places, place)
		} else {
			set(&r.unsent, c.site, appendNew(r.unsent[c.site], sequel{title, place}))
		}
	}
	return places
}

// recordSequels adds the commands that have run on other hosts, or in other accounts, to the log of their causes.
func (s site) recordSequels(ctx context.Context, sequels []sequel) {
	r := &s.host.record
	a := r.accountOf(s.account)
	work := recordscript.Work{Intent: hostrecord.Intent{Irreversible: "command"}}
	var entries []*recordscript.Entry
	for _, command := range sequels {
		change := hostrecord.Change{Host: s.host.Name, Task: command.title, Causes: []string{command.place}}
		entries = append(entries, a.writer.Entry(command.title, change, work, nil))
	}
	problems, err := s.run(ctx, session.Listing, r.chain(a).Note(entries...))
	if err != nil {
		r.warnIncomplete(err.Error())
	} else if problems[0] != "" {
		r.warnIncomplete(problems[0])
	}
}

// RecordSequels ends a run. It costs a round trip for each record with a change that has caused a command elsewhere.
func (f *Fleet) RecordSequels(ctx context.Context) {
	if len(f.readings.unsent) == 0 {
		return
	}
	hosts := f.Hosts()
	f.parallel(Forks, len(hosts), func(i int) {
		for _, s := range sitesOf(hosts[i], nil) {
			if sequels := f.readings.unsent[markerSite{s.Name, s.account.Connection.Become.Enabled}]; sequels != nil {
				s.recordSequels(ctx, sequels)
			}
		}
	})
}

// addTo adds a value to a list in a map of maps, unless that has it.
func addTo[K, L, V comparable](m *map[K]map[L][]V, outer K, inner L, v V) {
	lists := (*m)[outer]
	set(&lists, inner, appendNew(lists[inner], v))
	set(m, outer, lists)
}

func appendNew[T comparable](list []T, v T) []T {
	if slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}
