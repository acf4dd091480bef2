package engine

import (
	"os"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A recipe may change a local file for a while, and then write back what it has read. In a new build, that task
// would copy the changed file onto itself, and the original would be lost.
//
// Invariant: such a task keeps its content in all builds.

// restores has the tasks of the running stages that write a local file as it was before those stages.
type restores map[restoreKey]fileWrite

type restoreKey struct{ host, line, path string }

// fileWrite is a task that writes a whole file from memory.
type fileWrite struct {
	task       tasks.Task
	path, body string
}

// fileWriteOf returns the zero value for other tasks.
func fileWriteOf(t tasks.Task) fileWrite {
	switch t := t.(type) {
	case file.Content:
		return fileWrite{t, t.Path, t.Body}
	case file.Secret:
		return fileWrite{t, t.Path, t.Body.Reveal()}
	case file.Upload:
		if t.Source.File.Path == "" && localuse.OriginOf(t).Path == t.Path {
			t.Source = file.Source{Text: t.Source.Text} // otherwise it fails once the file has changed
		}
		if localuse.OriginOf(t).Path == "" {
			return fileWrite{t, t.Path, t.Source.Text}
		}
	}
	return fileWrite{}
}

// isCurrent reports whether the local file has that content.
func (w fileWrite) isCurrent() bool {
	info, err := os.Stat(w.path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(w.body)) {
		return false
	}
	content, err := os.ReadFile(w.path)
	return err == nil && string(content) == w.body
}

// take returns those of the stages that are about to run, from one index up to another.
func (r restores) take(play *recipes.Play, from, to int) restores {
	found := restores{}
	for stage := from; stage < to; stage++ {
		for _, t := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			w := fileWriteOf(*t.Task)
			if w.task == nil {
				continue
			}
			key := restoreKey{t.Host, t.Caller.Short(), w.path}
			if old, known := r[key]; known && old.body == w.body || w.isCurrent() {
				found[key] = w
				*t.Task = w.task
			}
		}
	}
	return found
}

// keepIn puts the tasks into a new build.
func (r restores) keepIn(play *recipes.Play) {
	if len(r) == 0 {
		return
	}
	for stage := range play.Stages {
		for _, t := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			w := fileWriteOf(*t.Task)
			old, known := r[restoreKey{t.Host, t.Caller.Short(), w.path}]
			if known && old.body != w.body && w.isCurrent() {
				*t.Task = old.task
			}
		}
	}
}
