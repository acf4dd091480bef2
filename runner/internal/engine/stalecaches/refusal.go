package stalecaches

import (
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// key identifies a step across runs. It leaves out the host, since a retry may have others, and the values, which
// may be random.
type key struct{ line, title string }

func keyOf(s stepid.Step) key { return key{s.Line, s.Title} }

// digests has those of some steps, by their hosts and keys.
type digests map[string]map[key]map[string]bool

func (d digests) add(s stepid.Step) {
	if d[s.Host] == nil {
		d[s.Host] = map[key]map[string]bool{}
	}
	if d[s.Host][keyOf(s)] == nil {
		d[s.Host][keyOf(s)] = map[string]bool{}
	}
	d[s.Host][keyOf(s)][s.Timeless().Sum()] = true
}

// Run is the steps of a later run. The zero value has none.
type Run struct {
	Listed  []stepid.Step // of the stages that have run
	Reached []stepid.Step // those that a host has needed and tried
}

// Refusal is why a run has failed.
type Refusal struct {
	file     cachedfile.Change
	showing  map[key]bool // the steps in which the old content can be seen
	suspects digests      // all that may have used it, perhaps in another form
}

// NewRefusal returns one without steps.
func NewRefusal(file cachedfile.Change) Refusal {
	return Refusal{file, map[key]bool{}, digests{}}
}

// Add takes a step that may have used the old content.
func (r Refusal) Add(s stepid.Step) {
	r.suspects.add(s)
	if r.file.OldIn(s.Texts) {
		r.showing[keyOf(s)] = true
	}
}

// compare reports whether a later run has repeated the old content, and whether it has replaced any.
func (r Refusal) compare(later Run) (repeats, replaces bool) {
	if len(r.showing) == 0 {
		return r.compareDigests(later.Listed)
	}
	for _, s := range later.Reached {
		if r.showing[keyOf(s)] {
			repeats = repeats || r.file.OldIn(s.Texts)
			replaces = replaces || r.file.NewIn(s.Texts)
		}
	}
	return repeats, replaces
}

// compareDigests counts a repetition only if a host has all of its suspects again. Another recipe may share some.
func (r Refusal) compareDigests(steps []stepid.Step) (repeats, replaces bool) {
	later := digests{}
	for _, s := range steps {
		later.add(s)
	}
	for host, byKey := range r.suspects {
		hasAll := true
		for k, sums := range byKey {
			now, listed := later[host][k]
			for sum := range sums {
				hasAll = hasAll && now[sum]
				replaces = replaces || listed && !now[sum]
			}
		}
		repeats = repeats || hasAll
	}
	return repeats, replaces
}
