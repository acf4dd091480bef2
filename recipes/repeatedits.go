package recipes

import (
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// keepEdits removes the repetitions of a file's state that would discard the recipe's own edits of that file, as
// when each app requires the same file and adds its line. [Host.Do] cannot decide that, since only
// the later work tells it from a file that is restored after a temporary edit.
func (h *Host) keepEdits() {
	if !slices.ContainsFunc(h.Work, func(w Work) bool { return w.repeat }) {
		return
	}
	targets := make([]stepid.Target, len(h.Work))
	var edits []int
	var states []*repeatedFile
	latest := map[stepid.Target]*repeatedFile{}
	for i, w := range h.Work {
		t := stepid.TargetOf(w.title())
		if w.options != nil && w.options.on != nil {
			t.Host = delegatedTitle(w.options.on.Name, "")
		}
		targets[i] = t
		switch {
		case t.IsEdit():
			edits = append(edits, i)
		case t.Kind != "file" && t.Kind != "tree" && t.Kind != "absent":
		case w.repeat && latest[t] != nil:
			latest[t].calls = append(latest[t].calls, i)
		default:
			latest[t] = &repeatedFile{work: h.Work, targets: targets, calls: []int{i}}
			states = append(states, latest[t])
		}
	}
	dropped := map[int]bool{}
	for _, f := range states {
		drop := f.unwanted(edits)
		for _, i := range drop {
			dropped[i] = true
		}
		if i := slices.IndexFunc(drop, f.mayBeRestore); i >= 0 {
			h.warnOfKeptEdits(h.Work[drop[i]])
		}
	}
	kept := h.Work[:0]
	for i, w := range h.Work {
		if !dropped[i] {
			kept = append(kept, w)
		}
	}
	h.Work = kept
}

func (h *Host) warnOfKeptEdits(w Work) {
	text := fmt.Sprintf("%s: %s is not applied again, since that would discard the recipe's edits; to reset the file, use Task instead of Do", w.caller.Short(), w.Task)
	h.play.Warn("%s", warning.OverwrittenFile.Label(text))
}

// repeatedFile is the state of a whole file or tree, with its repetitions. All numbers are positions in the work.
type repeatedFile struct {
	work    []Work
	targets []stepid.Target
	calls   []int // the state, and then its repetitions

	files []effect.Resource // that the state describes
	edits []int             // of those files, after the first call
}

// unwanted returns the repetitions to remove, given the edits of all files.
func (f *repeatedFile) unwanted(edits []int) (drop []int) {
	if len(f.calls) == 1 {
		return nil
	}
	first := f.calls[0]
	f.files = f.work[first].effects().Alters
	for _, i := range edits {
		if i > first && f.targets[i].Host == f.targets[first].Host && f.describes(f.targets[i].Path) {
			f.edits = append(f.edits, i)
		}
	}
	if len(f.edits) == 0 || f.endsRestored() {
		return nil
	}
	edited := false
	for n, call := range f.calls[1:] {
		replaced := false
		for i := f.calls[n] + 1; i < call; i++ {
			edited = edited || f.isEdit(i)
			replaced = replaced || f.replaces(i, call)
		}
		edited = edited && !replaced
		if edited {
			drop = append(drop, call)
		}
	}
	return drop
}

// endsRestored reports whether the edits are temporary: other work may use them, and the state follows the last one.
func (f *repeatedFile) endsRestored() bool {
	last := f.calls[len(f.calls)-1]
	before, _ := slices.BinarySearch(f.edits, last)
	if before == 0 || f.isEditedAfter(last) {
		return false
	}
	edit := f.edits[before-1]
	if f.isSameLine(last) && f.followsInCode(edit) { // the last turn of a loop or a helper has no edit
		return false
	}
	next, _ := slices.BinarySearch(f.calls, edit)
	for i := f.calls[next-1] + 1; i < last; i++ {
		if !f.isEdit(i) && f.work[i].mayUse(f.files) {
			return true
		}
	}
	return false
}

// mayBeRestore reports whether work since the previous call may have used or replaced the edited file.
func (f *repeatedFile) mayBeRestore(call int) bool {
	previous := f.calls[slices.Index(f.calls, call)-1]
	for i := previous + 1; i < call; i++ {
		if !f.isEdit(i) && f.work[i].mayUse(f.files) {
			return true
		}
	}
	return false
}

// isEditedAfter ignores work tagged [Never], and the edits of another content that the file gets later.
func (f *repeatedFile) isEditedAfter(call int) bool {
	for i := call + 1; i < len(f.work) && !f.replaces(i, call); i++ {
		if f.isEdit(i) && !slices.Contains(slices.Concat(f.work[i].tags...), Never) {
			return true
		}
	}
	return false
}

func (f *repeatedFile) isEdit(i int) bool {
	_, found := slices.BinarySearch(f.edits, i)
	return found
}

// isSameLine reports whether a repetition comes from the line that has added the state.
func (f *repeatedFile) isSameLine(call int) bool {
	return f.work[call].caller.String() == f.work[f.calls[0]].caller.String()
}

// followsInCode reports whether an edit is written below the state, in the same function.
func (f *repeatedFile) followsInCode(edit int) bool {
	state, other := f.work[f.calls[0]].caller, f.work[edit].caller
	_, stateLine := state.Position()
	_, editLine := other.Position()
	return state.Function() == other.Function() && stateLine < editLine
}

// replaces reports whether work next to a repetition gives the file another content, removes it, or moves a link above it.
// A script that names the file may do so, as may the module file. But in a loop or a helper, they are far more likely
// to test the file, load it or set its mode.
func (f *repeatedFile) replaces(i, call int) bool {
	t, own := f.targets[i], f.targets[call]
	switch {
	case t.IsEdit() || t.Host != "" && t.Host != own.Host:
		return false
	case t.Kind == "module file" && f.isSameLine(call):
		return false
	case t.Kind == "directory":
		return t.Host == own.Host && f.describes(t.Path)
	case t.Kind != "":
		return t.Host == own.Host && (f.describes(t.Path) || isWithin(own.Path, t.Path))
	}
	return slices.ContainsFunc(f.work[i].effects().Alters, func(r effect.Resource) bool {
		return isFile(r) && f.describes(r.Name) && (r.Kind != effect.Mentioned || !f.isSameLine(call))
	})
}

// describes reports whether the state says what is at a path.
func (f *repeatedFile) describes(name string) bool {
	return slices.ContainsFunc(f.files, func(r effect.Resource) bool {
		return r.Kind == effect.Path && path.Clean(r.Name) == path.Clean(name) || r.Kind == effect.Tree && isWithin(name, r.Name)
	})
}

func isWithin(name, dir string) bool { return subpath.Within(path.Clean(name), path.Clean(dir)) }
