package stalecaches

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// key identifies a step across runs. It leaves out the host, since a retry may have others, and the values, which
// may be random.
type key struct{ line, title string }

func keyOf(s stepid.Step) key { return key{s.Line, stepid.Of(s.Title).Timeless().Sum()} }

// place is a step on one host.
type place struct {
	host string
	key  key
}

// identity is equal for steps that differ only in the time.
type identity struct {
	place
	sum string
}

func identityOf(s stepid.Step) identity {
	return identity{place{s.Host, keyOf(s)}, s.Timeless().Sum()}
}

// Run is what a later run has done. The zero value has done nothing.
type Run struct {
	Listed  []stepid.Step // of the stages that have run
	Reached []stepid.Step // those that a host has needed and tried
	Observation
}

// Observation has the files that the builds of a run have read, once they had added a stage on this machine.
type Observation struct {
	Reads  map[string]bool // by real path; nil if no build was observed
	Stages []string        // the names of those that have run
}

// wouldShow reports whether a repetition of an earlier read would be in this observation.
func (o Observation) wouldShow(path string, earlier Observation) bool {
	n := len(earlier.Stages)
	sameStages := len(o.Stages) >= n && slices.Equal(o.Stages[:n], earlier.Stages)
	return earlier.Reads[path] && o.Reads != nil && sameStages
}

// Refusal is why a run has failed.
type Refusal struct {
	file     cachedfile.Change
	seen     Observation
	suspects map[identity]bool // the steps that may have used the old content, perhaps in another form
	showing  map[identity]bool // those in which it can be seen
	known    map[key]bool      // all steps of the run
}

// NewRefusal returns one without steps, for a run that fails.
func NewRefusal(file cachedfile.Change, seen Observation) Refusal {
	return Refusal{file, seen, map[identity]bool{}, map[identity]bool{}, map[key]bool{}}
}

// Add takes a step that may have used the old content.
func (r Refusal) Add(s stepid.Step) {
	r.suspects[identityOf(s)] = true
	if r.file.OldIn(s.Texts) {
		r.showing[identityOf(s)] = true
	}
}

// AddKnown takes all steps of the run.
func (r Refusal) AddKnown(steps []stepid.Step) {
	for _, s := range steps {
		r.known[keyOf(s)] = true
	}
}

// verdict says what a later run has done with the old content.
type verdict int

const (
	unrelated verdict = iota
	replaced
	maybeRepeated
	repeated
)

func (r Refusal) judge(later Run) verdict {
	if len(r.showing) > 0 {
		return r.judgeByContent(later)
	}
	return r.judgeByIdentity(later)
}

// judgeByContent lets a step that has gone from the old content to the new outweigh another with the old, which may
// be a constant. Any other step with the new content proves nothing, since it may never have used the cache.
func (r Refusal) judgeByContent(later Run) verdict {
	old, renewed := map[key]bool{}, map[key]bool{}
	onRefusedHost := false
	listed := byHost(later.Listed)
	for host, reached := range byHost(later.Reached) {
		shownHere, shownAnywhere := r.keysShowing(host)
		withOld, withNew := r.contents(reached, shownAnywhere)
		maps.Copy(old, withOld)
		if len(shownHere) == 0 {
			maps.Copy(renewed, r.renewedAmong(shownAnywhere, withNew, listed[host]))
			continue
		}
		found := r.renewedAmong(shownHere, withNew, listed[host])
		maps.Copy(renewed, found)
		onRefusedHost = onRefusedHost || len(found) > 0
	}
	switch {
	case len(renewed) == 0 && len(old) > 0, len(common(renewed, old)) > 0:
		return repeated
	case onRefusedHost:
		return replaced
	}
	return unrelated
}

func byHost(steps []stepid.Step) map[string][]stepid.Step {
	found := map[string][]stepid.Step{}
	for _, s := range steps {
		found[s.Host] = append(found[s.Host], s)
	}
	return found
}

// keysShowing returns the steps that have shown the old content on one host, and those on all.
func (r Refusal) keysShowing(host string) (here, anywhere map[key]bool) {
	here, anywhere = map[key]bool{}, map[key]bool{}
	for id := range r.showing {
		anywhere[id.key] = true
		if id.host == host {
			here[id.key] = true
		}
	}
	return here, anywhere
}

// contents returns which of the shown steps still have the old content, and which steps have the new.
func (r Refusal) contents(steps []stepid.Step, shown map[key]bool) (withOld, withNew map[key]bool) {
	withOld, withNew = map[key]bool{}, map[key]bool{}
	for _, s := range steps {
		switch {
		case shown[keyOf(s)] && r.file.OldIn(s.Texts), r.showing[identityOf(s)]:
			withOld[keyOf(s)] = true
		case r.file.NewIn(s.Texts):
			withNew[keyOf(s)] = true
		}
	}
	return withOld, withNew
}

// renewedAmong returns the shown steps of a host that now have the new content. A title may change with the
// content. So if a step is gone, and its line now has an unknown step with the new content, they count as one.
func (r Refusal) renewedAmong(shown, withNew map[key]bool, listed []stepid.Step) map[key]bool {
	gone := maps.Clone(shown)
	for _, s := range listed {
		delete(gone, keyOf(s))
	}
	linesWithNew := map[string]bool{}
	for k := range withNew {
		if !r.known[k] {
			linesWithNew[k.line] = true
		}
	}
	renewed := common(shown, withNew)
	for k := range gone {
		if linesWithNew[k.line] {
			renewed[k] = true
		}
	}
	return renewed
}

func common(a, b map[key]bool) map[key]bool {
	both := maps.Clone(a)
	maps.DeleteFunc(both, func(k key, _ bool) bool { return !b[k] })
	return both
}

// judgeByIdentity is for steps that may be independent of the change. So it is only certain if all are the same,
// and the file is known not to have been read again.
func (r Refusal) judgeByIdentity(later Run) verdict {
	if later.Reads[r.file.Path()] {
		return replaced
	}
	listed, places := map[identity]bool{}, map[place]bool{}
	for _, s := range later.Listed {
		id := identityOf(s)
		listed[id] = true
		places[id.place] = true
	}
	same := 0
	for id := range r.suspects {
		switch {
		case listed[id]:
			same++
		case places[id.place]:
			return replaced
		}
	}
	switch {
	case same == 0:
		return unrelated
	case same == len(r.suspects) && later.wouldShow(r.file.Path(), r.seen):
		return repeated
	}
	return maybeRepeated
}
