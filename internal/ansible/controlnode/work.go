package controlnode

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
)

// Work collects the files that a task or a lookup names on the control node. A name may be a pattern, or
// have an [effect.Wildcard].
type Work struct {
	found   planinput.LocalWork
	guessed []string // the matches of names with a wildcard
	unnamed bool     // it reads a file whose place is not known
	lost    bool     // it has changed to a directory that is not known
	dotglob bool     // its shell may let "*" match hidden names

	// These are absolute, but not clean, so that "../src" can be told from any other directory.
	home, dir string
}

// NewWork returns work that starts in the absolute directory of a playbook.
func NewWork(dir string) *Work { return &Work{home: dir, dir: dir} }

// Chdir changes the directory, if the new one is known.
func (w *Work) Chdir(name string) {
	if strings.Contains(name, effect.Wildcard) {
		w.lost = true
	} else if name != "" {
		w.dir = w.join(name)
	}
}

// Reads adds files or directories whose content the work uses.
func (w *Work) Reads(names ...string) {
	for _, name := range names {
		w.found.Reads = append(w.found.Reads, w.sources(name)...)
	}
}

// sources returns the paths that the work reads by a name, and notes those that are nearby.
func (w *Work) sources(name string) []string {
	w.unnamed = w.unnamed || strings.HasPrefix(name, effect.Wildcard) || w.lost && !filepath.IsAbs(name)
	inputs := w.inputs(name)
	if strings.HasPrefix(w.join(name), w.home+"/") {
		w.found.Nearby = append(w.found.Nearby, inputs...)
	}
	return inputs
}

// Mentions adds words that may name such files.
func (w *Work) Mentions(names ...string) {
	w.found.Mentions = append(w.found.Mentions, w.inputs(names...)...)
}

// Edits adds files that the work changes in part.
func (w *Work) Edits(names ...string) { w.found.Edits = append(w.found.Edits, w.inputs(names...)...) }

// Writes adds paths that the work creates, replaces or removes.
func (w *Work) Writes(names ...string) { w.found.Writes = append(w.found.Writes, w.resolve(names)...) }

// Builds says that the work may read and write files that it does not name.
func (w *Work) Builds() { w.found.Opaque = true }

// Runs adds a program that finds files by itself, starting in the present directory.
func (w *Work) Runs(program string) {
	if strings.Contains(program, effect.Wildcard) {
		program = aCommand
	}
	dir := filepath.Clean(w.dir)
	w.found.Programs = append(w.found.Programs, planinput.Program{Name: program, Dir: dir})
	if strings.HasPrefix(w.dir, w.home+"/") && !planinput.Within(dir, w.home) {
		w.found.Nearby = append(w.found.Nearby, dir)
	}
}

// aCommand is the name of a program that has no better one.
const aCommand = "a command"

// inputs leaves out what the work has written so far.
func (w *Work) inputs(names ...string) []string {
	return slices.DeleteFunc(w.resolve(names), func(path string) bool {
		return slices.ContainsFunc(w.found.Writes, func(output string) bool { return planinput.Within(path, output) && !planinput.Within(w.home, output) })
	})
}

func (w *Work) resolve(names []string) (all []string) {
	for _, name := range names {
		if name == "" || strings.HasPrefix(name, effect.Wildcard) {
			continue
		}
		path := filepath.Clean(w.join(name))
		matches, _ := filepath.Glob(strings.ReplaceAll(path, effect.Wildcard, "*")) // a bad pattern is a plain name
		matches = slices.DeleteFunc(matches, func(match string) bool { return !w.dotglob && isHiddenFrom(path, match) })
		if len(matches) == 0 {
			matches = []string{path}
		}
		if strings.Contains(name, effect.Wildcard) {
			w.guessed = append(w.guessed, matches...)
		}
		all = append(all, matches...)
	}
	return all
}

// isHiddenFrom reports whether a shell leaves out a match of [filepath.Glob], as "*" does with .git.
func isHiddenFrom(pattern, match string) bool {
	for ; match != filepath.Dir(match); pattern, match = filepath.Dir(pattern), filepath.Dir(match) {
		if filepath.Base(pattern)[0] == '*' && filepath.Base(match)[0] == '.' {
			return true
		}
	}
	return false
}

func (w *Work) join(name string) string {
	switch {
	case filepath.IsAbs(name):
		return name
	case strings.HasPrefix(name, "~/"):
		return os.Getenv("HOME") + name[1:]
	}
	return w.dir + "/" + name
}

// IsForPlan reports whether a plan is made or applied. Only then is it worth collecting [Work].
func (r Reader) IsForPlan() bool { return r.Guard != nil || r.Log != nil }

// AdmitWork must precede work that reads the control node by itself.
func (r Reader) AdmitWork(w *Work) error {
	if w.unnamed { // all arguments are known by now, so only the shell can tell
		w.Runs(aCommand)
	}
	if !r.By.Ahead {
		r.Log.NoteWork(w)
	}
	if r.Guard == nil {
		return nil
	}
	return wrapped(r.Guard.Local(r.By, w.found))
}

// AdmitCommand is [Reader.AdmitWork] for the command of a lookup, which builds files only if it names one to write.
func (r Reader) AdmitCommand(dir, command string) error {
	if !r.IsForPlan() {
		return nil
	}
	w := NewWork(paths.Abs(dir))
	w.Script(command)
	w.found.Opaque = w.found.Opaque && slices.ContainsFunc(w.found.Writes, func(path string) bool { return path != os.DevNull })
	return r.AdmitWork(w)
}
