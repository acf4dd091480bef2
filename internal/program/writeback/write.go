package writeback

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Write is a local file that a task may write back, as it was when that task was built.
type Write struct {
	File

	// Whole says that the task writes exactly this content. Otherwise it is a script or an edit, and only
	// running it shows what it leaves.
	Whole bool

	task stepid.Content // unless it is Whole
}

// Reader reads each local file for scripts and edits only once.
type Reader map[string]File

// WritesOf returns the files that a task may write back. Call it right after the build, before they change.
func (r Reader) WritesOf(t tasks.Task) (all []Write) {
	if localuse.WritesWholeFiles(t) {
		for _, f := range wholeFiles(t) {
			if f.IsCurrent() {
				all = append(all, Write{File: f, Whole: true})
			}
		}
		return all
	}
	for _, f := range r.targets(t) {
		all = append(all, Write{File: f, task: stepid.Of(t)})
	}
	return all
}

// targets returns the files that a task replaces or edits, as far as it names them.
func (r Reader) targets(t tasks.Task) (all []File) {
	for _, name := range localuse.Overwrites(t) {
		name = path.Clean(name)
		if _, known := r[name]; !known {
			r[name] = read(name, maxSize)
		}
		if r[name].Path != "" {
			all = append(all, r[name])
		}
	}
	return all
}

func wholeFiles(t tasks.Task) (all []File) {
	tree, isTree := t.(file.Tree)
	if !isTree {
		return []File{Of(t)}
	}
	for _, e := range tree.Entries {
		if e.Mode.IsRegular() {
			all = append(all, File{path.Join(tree.Path, e.Name), e.Body})
		}
	}
	return all
}

// HasTaskOf reports whether a new build has left the task as it was.
func (w Write) HasTaskOf(old Write) bool {
	if w.Whole || old.Whole {
		return w.Whole && old.Whole && w.Equal(old.File)
	}
	return slices.Equal(w.task.Texts, old.task.Texts)
}

// Follows reports whether the file has changed since an earlier build, and the task in the same way.
func (w Write) Follows(old Write) bool {
	if w.Equal(old.File) || w.HasTaskOf(old) {
		return false
	}
	if w.Whole || old.Whole {
		return w.Whole && old.Whole
	}
	if w.isIn(w.task) && old.isIn(old.task) {
		return true
	}
	inFile := stepid.Of(w.body).ChangedWords(stepid.Of(old.body))
	for word, inTask := range w.task.ChangedWords(old.task) {
		if inTask*inFile[word] > 0 { // both have gained it, or both have lost it
			return true
		}
	}
	return false
}

// isIn reports whether a task has the file's whole text.
func (f File) isIn(task stepid.Content) bool {
	body := unquoted(f.body)
	return slices.ContainsFunc(task.Texts, func(text string) bool { return strings.Contains(unquoted(text), body) })
}

// unquoted drops the white space around a text, and the characters that a script adds to quote one.
func unquoted(text string) string {
	return strings.NewReplacer(`'`, "", `"`, "", `\`, "").Replace(strings.TrimSpace(text))
}
