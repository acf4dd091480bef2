package controlnode

import (
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/internal/pin"
)

// Log is what the readers of a check have read. The zero value is empty, and nil stays so. It is safe
// for concurrent use.
type Log struct {
	paths, secrets, dirs, trees, env sync.Map
	mayVary                          atomic.Bool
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
func (l *Log) AddTo(e *pin.Extent) {
	if l == nil {
		return
	}
	lists := map[*[]string]*sync.Map{&e.Paths: &l.paths, &e.Sensitive: &l.secrets, &e.Dirs: &l.dirs, &e.Trees: &l.trees, &e.Env: &l.env}
	for into, keys := range lists {
		for key := range keys.Range {
			*into = append(*into, key.(string))
		}
	}
}
