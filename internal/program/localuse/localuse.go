// Package localuse says what a task may have to do with the local files that a recipe has read. That decides
// whether a run can succeed when the recipe cannot be built again to compare its tasks.
package localuse

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// MayWrite reports whether a file may have other content once a task has made its change. A removal does
// not count. It is true for nil.
func MayWrite(t tasks.Task) bool {
	switch t.(type) {
	case file.Absent, file.Directory:
		return false
	}
	_, script, isScript := scriptOf(t)
	return !isScript || footprint.MayWrite(script)
}

// MakesFiles is like MayWrite, but false for any task that is not known to write files or to run a script.
func MakesFiles(t tasks.Task) bool { return IsWritingScript(t) || WritesWholeFiles(t) }

// IsWritingScript is like MayWrite, but false for any task that is not known to run a script.
func IsWritingScript(t tasks.Task) bool {
	_, _, isScript := scriptOf(t)
	return isScript && MayWrite(t)
}

// DirectoryOf returns the directory in which a script starts on this machine. It may be relative.
func DirectoryOf(script tasks.Task) string {
	dir, _, _ := scriptOf(script)
	return cmp.Or(dir, ".")
}

// scriptOf returns the script of a command, and the directory that it starts in. That is empty if it is not known.
func scriptOf(t tasks.Task) (dir, script string, ok bool) {
	switch t := t.(type) {
	case command.Run:
		return cmp.Or(t.Directory, "/"), string(t.Script), true
	case command.Command:
		return cmp.Or(t.Directory, "/"), string(t.Script), true
	case command.Exec:
		if len(t.Args) > 0 {
			return t.Directory, string(sh.Cmd(t.Args[0], t.Args[1:]...)), true
		}
		return t.Directory, t.Line, true
	}
	return "", "", false
}

// Overwrites returns the absolute paths of the files whose content a task replaces or edits, as far as it names them.
func Overwrites(t tasks.Task) (names []string) {
	if dir, script, ok := scriptOf(t); ok {
		return slices.DeleteFunc(footprint.Overwrites(dir, script), func(name string) bool { return !path.IsAbs(name) })
	}
	switch t.(type) {
	case file.Absent, file.Attributes, file.Directory, file.Link:
		return nil
	}
	e, _ := effect.Of(t, "")
	for _, r := range e.Alters {
		if r.Kind == effect.Path && path.IsAbs(r.Name) {
			names = append(names, r.Name)
		}
	}
	return names
}

// Paths returns the absolute paths that a task names, and the directory of its script. The task may be nil.
func Paths(t tasks.Task) (names []string) {
	if t == nil {
		return nil
	}
	e, _ := effect.Of(t, "")
	for _, r := range slices.Concat(e.Alters, e.Reads) {
		known, _, expands := strings.Cut(r.Name, effect.Wildcard)
		if expands {
			known = path.Dir(known)
		}
		names = append(names, known)
	}
	dir, _, _ := scriptOf(t)
	return slices.DeleteFunc(append(names, dir), func(name string) bool { return !path.IsAbs(name) })
}

// IsScript reports whether a task is known to run a script.
func IsScript(t tasks.Task) bool {
	_, _, isScript := scriptOf(t)
	return isScript
}

// MaySend reports whether a task may leave the old content of a local file on its host. An upload
// that knows its local path does not count, since the run tests that path.
func MaySend(t tasks.Task) bool {
	switch t := t.(type) {
	case file.Upload:
		return OriginOf(t).Path == ""
	case wait.Until:
		return false
	}
	e, _ := effect.Of(t, "")
	return MayWrite(t) && slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind != effect.Unit })
}

// SendsFile is like MaySend, but only counts the tasks that write whole files.
func SendsFile(t tasks.Task) bool { return WritesWholeFiles(t) && MaySend(t) }

// WritesWholeFiles reports whether a task brings all the content of its files.
func WritesWholeFiles(t tasks.Task) bool {
	switch t.(type) {
	case file.Content, file.Secret, file.Tree, file.Upload:
		return true
	}
	return false
}

// CopiesLocalFiles reports whether a task is a tree, or an upload that knows its local path.
func CopiesLocalFiles(t tasks.Task) bool {
	_, isTree := t.(file.Tree)
	return isTree || TestsOrigin(t)
}

// Kept returns those of a task's texts that the program may have kept from a local file. It leaves out content
// whose path the task knows, since the task tests that file itself. For a tree, it returns the bodies of the
// entries, and wholeFiles is true. The task may be nil.
func Kept(t tasks.Task, texts []string) (kept []string, wholeFiles bool) {
	if TestsOrigin(t) {
		return nil, false
	}
	tree, isTree := t.(file.Tree)
	if !isTree {
		return texts, false
	}
	for _, e := range tree.Entries {
		if e.Body != "" && localfile.TreeOf(e) == nil {
			kept = append(kept, e.Body)
		}
	}
	return kept, true
}

// TestsOrigin reports whether a task is an upload that fails if its local file has changed.
func TestsOrigin(t tasks.Task) bool { return OriginPath(t) != "" }

// OriginPath returns the path of that file, or "".
func OriginPath(t tasks.Task) string {
	u, _ := t.(file.Upload)
	return OriginOf(u).Path
}

// OriginOf returns the local file that an upload was read from, or the zero value.
func OriginOf(u file.Upload) localfile.Origin {
	if large := u.Source.File; large.Path != "" {
		return localfile.Origin{Path: large.Path, SHA256: large.SHA256}
	}
	return localfile.ReadOf(u.Source).Origin
}

// ReadAt returns when the first local file of an upload or a tree was read, or the zero time.
func ReadAt(t tasks.Task) (first time.Time) {
	switch t := t.(type) {
	case file.Upload:
		return localfile.ReadOf(t.Source).At
	case file.Tree:
		for _, e := range t.Entries {
			if from := localfile.TreeOf(e); from != nil && (first.IsZero() || from.ReadAt.Before(first)) {
				first = from.ReadAt
			}
		}
	}
	return first
}

// Sender is a task whose role sends local files by other means than an upload or a tree that knows their paths.
type Sender interface {
	// LocalPaths returns those files and directories. Empty paths are ignored.
	LocalPaths() []string
}

// WrittenSince reports whether a local file of an upload, a tree or a [Sender] was written after a time,
// even with the same content.
func WrittenSince(t tasks.Task, since time.Time) bool {
	switch t := t.(type) {
	case Sender:
		return slices.ContainsFunc(t.LocalPaths(), func(path string) bool { return localfile.AnyWrittenSince(path, since) })
	case file.Upload:
		return localfile.WrittenSince(OriginOf(t).Path, since)
	case file.Tree:
		return slices.ContainsFunc(t.Entries, func(e file.Entry) bool {
			from := localfile.TreeOf(e)
			return from != nil && localfile.WrittenSince(filepath.Join(from.Path, e.Name), since)
		})
	}
	return false
}
