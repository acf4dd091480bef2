// Package forecast keeps track, in check mode, of what the planned changes will do to a machine.
//
// A forecast is a layer of changes over the machine as it is, which is read on demand (disk.go).
// A change whose result is known puts that into the layer (state.go). Any other change marks what
// it alters as unknown (doubt.go). A [View] looks at both for one task, and resolves paths as the
// kernel will (walk.go). What new packages bring is looked up when a task asks (installation.go).
//
// Several hosts may be one machine. Each has a layer of its own while it works, and they see each
// other's changes only after [Forecast.Commit]. So a check does not depend on which host is faster.
//
// Here and in the engine, each of these verbs means one thing:
//
//   - To predict is to compute what a probe will print after the planned changes, and to plan the task
//     from that; see [effect.Model].
//   - To declare is to say what a task reads and may alter. Without a model, what it alters becomes unknown.
//   - To consult is to read a resource that is not worth waiting for; see [effect.Consulting].
package forecast

import (
	"maps"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// Machine holds the changes that its hosts have committed. The zero value has none.
type Machine struct {
	shared layer
	serial atomic.Int64 // for made-up inodes and account numbers
}

// Forecast is what one host expects of a machine. It is not safe for concurrent use.
type Forecast struct {
	machine *Machine
	own     layer
	answers map[string]answer // by the script of a manifest

	downloaded int // bytes, by those scripts
}

// New returns a forecast without changes of its own.
func New(m *Machine) *Forecast { return &Forecast{machine: m} }

// Empty reports whether no change is planned.
func (f *Forecast) Empty() bool { return f.own.empty() && f.machine.shared.empty() }

// Commit shares the host's changes with the machine's other hosts. None of them may be at work.
func (f *Forecast) Commit() {
	shared := &f.machine.shared
	for path, e := range f.own.entries {
		if e.cleared {
			shared.clear(path)
		}
	}
	merge(&shared.entries, f.own.entries)
	merge(&shared.nodes, f.own.nodes)
	merge(&shared.marks, f.own.marks)
	merge(&shared.kinds, f.own.kinds)
	shared.patterns = append(shared.patterns, f.own.patterns...)
	shared.installations = append(shared.installations, f.own.installations...)
	shared.latest = f.latest()
	f.own = layer{}
}

// layer is a set of changes.
type layer struct {
	entries map[string]entry         // by path, without links above it
	nodes   map[string]node          // by the key of an entry
	marks   map[effect.Resource]mark // all but files
	kinds   map[effect.Kind]string   // the cause of the last mark of each kind

	patterns      []pattern // of unknown paths
	installations []installation
	latest        latest
}

// entry is a name in a directory that a change creates, replaces or removes.
type entry struct {
	cause   string // the title of the task
	key     string // of its node; empty if it is absent
	cleared bool   // what was below it is gone

	unknown bool     // it may be anything; key is what it was before
	targets []string // where it may lead, if it is an unknown link
}

// node is a file, which may have several names.
type node struct {
	effect.File
	content *effect.Content // nil if it is still that of the file on disk, at Path
	cause   string          // empty if it is as on disk
	unknown bool            // its attributes and content; a directory can still be entered
}

// mark is a resource that a change alters.
type mark struct {
	cause string
	value string
	known bool
	id    int // of an account that is created
}

func (l *layer) empty() bool {
	changes := l.latest
	changes.unrun = "" // by itself, that is no change
	return len(l.entries)+len(l.nodes)+len(l.marks)+len(l.patterns) == 0 && changes == latest{}
}

// clear drops what the layer has below a directory.
func (l *layer) clear(dir string) {
	maps.DeleteFunc(l.entries, func(path string, _ entry) bool { return subpath.Below(path, dir) })
}

func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

func merge[K comparable, V any](into *map[K]V, from map[K]V) {
	for key, value := range from {
		put(into, key, value)
	}
}

// UnknownError says that an answer depends on a change whose result is not known.
type UnknownError struct {
	Cause string // the title of that task
}

func (e *UnknownError) Error() string { return "it depends on the earlier change of " + e.Cause }
