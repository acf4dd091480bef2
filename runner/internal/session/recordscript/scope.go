package recordscript

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

// What a change writes follows from the steps of its plan, and not from what differs afterwards, since other
// programs may write to the same paths.

var (
	attributeField   = lazyregexp.New(`(^| )(owner|group|mode|permissions|secontext|attributes|labels|mtime|atime)($| of )`)
	attributeCommand = lazyregexp.New(`\b(chmod|chown|chgrp|chcon|chattr|restorecon|touch)\b`)
)

func scopeOf(c tasks.Change) hostrecord.Scope {
	all := func(is func(tasks.Step) bool) bool {
		return !slices.ContainsFunc(c.Steps, func(s tasks.Step) bool { return !is(s) })
	}
	switch {
	case all(isAttribute) && attributeCommand().MatchString(string(c.Script())): // a setting in a file may be called "mode" too
		return hostrecord.SetsAttributes
	case all(func(s tasks.Step) bool { return s.Operation() == tasks.Remove && s.Field == "path" }):
		return hostrecord.Removes
	}
	return hostrecord.Writes
}

func isAttribute(s tasks.Step) bool {
	return attributeField().MatchString(s.Field) && !strings.HasSuffix(s.Field, " content")
}

// makesLink reports whether a change of a built-in task makes its first path a link, and writes no content.
func makesLink(p Plan) bool {
	model, rest := effect.ModelOf(p.Effects)
	others := slices.DeleteFunc(slices.Clone(p.Change.Steps), isAttribute)
	return model != nil && len(rest.Alters) == 0 && len(others) == 1 && slices.Contains([]string{"link", "src", "target"}, others[0].Field)
}

// onlyWrites reports whether a change does nothing but write one file.
func onlyWrites(c tasks.Change) bool {
	return c.Write != nil && slices.EqualFunc(c.Steps, c.Write.Steps, func(a, b tasks.Step) bool { return a.Do == b.Do })
}

// A writingModel is the [effect.Model] of a task that can tell the digest of the one file that it writes, and
// the file on the host that it copies, if any. The digest is empty if it writes none.
type writingModel interface {
	Written(got string) (digest, source string)
}

// A treeModel is the [effect.Model] of a task that may write several entries of one directory.
type treeModel interface {
	Top(got string) (dir string, isNew bool)
	Digests() map[string]string        // of all entries, by relative name
	InSync(got string) map[string]bool // by absolute path
}

// addTree adds what the model of a task knows about its directory, if it has one.
func (w *Work) addTree(p Plan) {
	model, _ := effect.ModelOf(p.Effects)
	if m, is := model.(treeModel); is {
		w.narrowPaths(m, p.Got)
		w.addEntries(m)
	}
}

// narrowPaths spares the host a copy of each entry that stays as it is. Single paths cost much more than
// those of a tree, so a new directory is recorded as one, and so is a change beyond the limit of a tree.
func (w *Work) narrowPaths(m treeModel, got string) {
	top, isNew := m.Top(got)
	if !slices.Contains(w.Paths, top) { // it is a tree already, or cannot be recorded
		return
	}
	inSync := m.InSync(got)
	w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return inSync[name] })
	if isNew || len(w.Paths) > maxTreePaths {
		w.Paths = slices.DeleteFunc(w.Paths, func(name string) bool { return strings.HasPrefix(name+"/", top+"/") })
		w.Trees = append(w.Trees, top)
		w.named = append(w.named, effect.Tree.Of(top)...)
	}
}

// addEntries notes what a change writes in a directory, so that an undo knows that even if the run is killed.
func (w *Work) addEntries(m treeModel) {
	digests := m.Digests()
	if len(digests) == 0 || len(digests) > maxTreePaths {
		return
	}
	w.entries = slices.Sorted(maps.Keys(digests))
	w.Planned = "any " + strings.Join(slices.Compact(slices.Sorted(maps.Values(digests))), " ")
}

// maybe comes before a planned digest that the change need not write.
const maybe = "maybe "

func digestOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// planned returns [hostrecord.Intent.Planned] for the change of one path. With that, an undo knows what the
// task has written even if another program writes right after it, or the host cannot record the result.
func planned(p Plan) string {
	if onlyWrites(p.Change) {
		return digestOf(p.Change.Write.Body)
	}
	model, rest := effect.ModelOf(p.Effects)
	if m, is := model.(writingModel); is && len(rest.Alters) == 0 {
		digest, source := m.Written(p.Got)
		if source != "" {
			return maybe + digest + " from " + source
		}
		return digest
	}
	for _, s := range p.Change.Steps {
		switch {
		case s.Field == "content" && s.Upload != nil:
			return s.Upload.SHA256
		case s.Field == "content": // a diff need not show all of it
			return maybe + digestOf(s.Want)
		case s.Field == "link" && strings.HasPrefix(s.Want, hostrecord.LinkTo):
			return s.Want
		case s.Field == "target", s.Field == "src":
			return hostrecord.LinkTo + s.Want
		}
	}
	return ""
}
