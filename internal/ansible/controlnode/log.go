package controlnode

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/inventory"
)

// Log is what the readers of a check have read. The zero value is empty, and nil stays so. It is safe
// for concurrent use.
type Log struct {
	Since time.Time // when the check began

	paths, secrets, dirs, trees, env, state sync.Map
	mayVary                                 atomic.Bool

	// Of [Work]:
	nearby, outputs   sync.Map
	reads, mentions   sync.Map // as far as no earlier work may write them
	partial           sync.Map // likewise; the keys are of type *planinput.Tree
	programs          sync.Map // the keys are of type planinput.Program
	builds, usesBuild atomic.Bool
	unnamed           atomic.Bool // see [planinput.Extent.Unnamed]
}

// NoteWork says that the run may come to some work.
func (l *Log) NoteWork(w *Work) {
	if l == nil {
		return
	}
	for _, path := range w.found.Nearby {
		l.nearby.Store(path, true)
	}
	for into, paths := range map[*sync.Map][]string{&l.reads: w.found.Reads, &l.mentions: w.found.Mentions} {
		for _, path := range paths {
			if !l.mayBeWritten(path) && !slices.Contains(w.guessed, path) {
				into.Store(path, true)
			}
		}
	}
	for _, tree := range w.found.Partial {
		if !l.mayBeWritten(tree.Path) && !slices.Contains(w.guessed, tree.Path) {
			l.partial.Store(&tree, true)
		}
	}
	for _, path := range w.found.Writes {
		l.outputs.Store(path, true)
	}
	for _, p := range w.found.Programs {
		if !w.lost { // or else only the run can tell where it starts
			l.programs.Store(p, true)
		}
	}
	if w.unnamed {
		l.unnamed.Store(true)
	}
	if w.found.Opaque {
		l.builds.Store(true)
	}
}

// NoteUnknownWork says that the run may come to tasks that the check cannot find.
func (l *Log) NoteUnknownWork() {
	if l != nil {
		l.unnamed.Store(true)
	}
}

func (l *Log) mayBeWritten(path string) bool {
	for output := range l.outputs.Range {
		if planinput.Within(path, output.(string)) || planinput.Within(output.(string), path) {
			return true
		}
	}
	return l.builds.Load()
}

// NoteMissingSource says that a task needs a file that does not exist yet. Unless some work names it, an
// unknown program is going to build it.
func (l *Log) NoteMissingSource(name string) {
	if l == nil || !l.builds.Load() {
		return
	}
	for output := range l.outputs.Range {
		if strings.Contains("/"+name+"/", "/"+filepath.Base(output.(string))+"/") {
			return
		}
	}
	l.usesBuild.Store(true)
}

// NoteState says that hrun keeps state of its own at a path, unless that is empty.
func (l *Log) NoteState(path string) {
	if l != nil && path != "" {
		l.state.Store(paths.Abs(path), true)
	}
}

// NoteConnection notes what hrun writes on the control node for a connection.
func (l *Log) NoteConnection(c inventory.Connection) {
	if c.Kind == inventory.Local {
		l.NoteState(c.State)
	} else if len(c.KnownHosts) > 0 {
		l.NoteState(c.KnownHosts[0])
	}
}

// NoteOutput says that a lookup has run a program or sent a request.
func (l *Log) NoteOutput() {
	if l != nil {
		l.mayVary.Store(true)
	}
}

// NoteFact says that a template has read a fact, whose name is without its prefix.
func (l *Log) NoteFact(name string) {
	if l == nil {
		return
	}
	switch name {
	case "uptime_seconds", "loadavg", "memfree_mb", "memory_mb", "swapfree_mb", "mounts":
		l.mayVary.Store(true)
	}
}

// MayVary reports whether something was read that may differ from one second to the next.
func (l *Log) MayVary() bool { return l != nil && l.mayVary.Load() }

func (l *Log) addPath(absolute string) {
	if l != nil {
		l.paths.Store(absolute, true)
	}
}

func (l *Log) addSecret(path string) {
	if l != nil {
		l.secrets.Store(paths.Abs(path), true)
	}
}

func (l *Log) addDir(dir string) {
	if l != nil {
		l.dirs.Store(paths.Abs(dir), true)
	}
}

func (l *Log) addTree(path string) {
	if l != nil {
		l.trees.Store(paths.Abs(path), true)
	}
}

func (l *Log) addEnv(name string) {
	if l != nil {
		l.env.Store(name, true)
	}
}

// AddTo makes a snapshot cover all that was read.
func (l *Log) AddTo(e *planinput.Extent) {
	if l == nil {
		return
	}
	lists := map[*[]string]*sync.Map{
		&e.Paths: &l.paths, &e.Sensitive: &l.secrets, &e.Dirs: &l.dirs, &e.Trees: &l.trees, &e.Env: &l.env,
		&e.Local: &l.nearby, &e.Expected.Reads: &l.reads, &e.Expected.Mentions: &l.mentions, &e.Outputs: &l.outputs,
		&e.State: &l.state,
	}
	for into, keys := range lists {
		for key := range keys.Range {
			*into = append(*into, key.(string))
		}
		slices.Sort(*into)
	}
	for tree := range l.partial.Range {
		e.Expected.Partial = append(e.Expected.Partial, *tree.(*planinput.Tree))
	}
	slices.SortFunc(e.Expected.Partial, func(a, b planinput.Tree) int { return strings.Compare(a.Path, b.Path) })
	for p := range l.programs.Range {
		e.Expected.Programs = append(e.Expected.Programs, p.(planinput.Program))
	}
	slices.SortFunc(e.Expected.Programs, func(a, b planinput.Program) int { return strings.Compare(a.Dir+" "+a.Name, b.Dir+" "+b.Name) })
	e.Unnamed = l.unnamed.Load()
	e.Since = l.Since
	if l.usesBuild.Load() {
		e.Expected.Mentions = append(e.Expected.Mentions, e.Tops...)
	}
}
