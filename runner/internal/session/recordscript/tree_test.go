package recordscript_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

func (l *lab) tree(entries ...file.Entry) work {
	return func(h *recipes.Host) { h.Do(file.Tree{Path: l.path("site"), Entries: entries}) }
}

func (l *lab) mustUndoTo(before snapshot) {
	l.t.Helper()
	l.mustUndo(undo.Recipe{})
	if after := l.snapshot(); !maps.Equal(before, after) {
		l.t.Errorf("the undo has left %v, want %v", after, before)
	}
}

func TestNewTreeHasEachPathOnce(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	before := l.snapshot()
	l.apply(l.tree(file.Entry{Name: "a/b/one", Body: "1"}, file.Entry{Name: "a/b/two", Body: "2"}))
	l.mustDescribe(before, true)
	l.sh(`[ "$(grep -c ^before "$record"/0*/log)" = 5 ]`)
	l.mustUndoTo(before)
}

func TestOnlyTheChangedEntriesOfATreeAreRecorded(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`umask 022; mkdir -p site/lib; cd site; for f in lib/same content mode other; do printf old >$f; done; chmod 600 mode`)
	before := l.snapshot()
	l.apply(l.tree(
		file.Entry{Name: "lib/same", Body: "old"}, file.Entry{Name: "content", Body: "new"},
		file.Entry{Name: "mode", Body: "old", Mode: 0o640}, file.Entry{Name: "lib/new", Body: "new"},
	))
	l.mustDescribe(before, true)
	l.sh(`! grep -q lib/same "$record"/0*/log`)
	l.mustUndoTo(before)
}

func TestUndoOfANewTreeSparesTheFileOfAnotherProgram(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.prelude = fmt.Sprintf(`mv() { [ ! -d %[1]s ] || echo theirs >%[1]s/data; command mv "$@"; }`, l.path("site"))
	l.apply(l.tree(file.Entry{Name: "ours", Body: "1"}))
	l.prelude = ""
	l.mustUndo(undo.Recipe{})
	l.sh(`[ "$(ls site)" = data ]`)
}

// emptyFiles are more than the record has of one tree.
func emptyFiles() []file.Entry {
	entries := make([]file.Entry, 2001)
	for i := range entries {
		entries[i].Name = fmt.Sprint(i)
	}
	return entries
}

func TestNewTreeBeyondTheLimit(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	entries := emptyFiles()
	l.apply(l.tree(entries...))
	l.sh(`[ "$(grep -c ^before "$record"/0*/log)" = 1 ] && grep -q '^lost.*more than 2000 paths' "$record"/0*/log`)

	before := l.snapshot()
	entries[7].Body = "a small change can still be undone"
	l.apply(l.tree(entries...))
	l.mustUndoTo(before)
}

func TestReplacedFileIsRestoredDespiteManyNewOnes(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir site; echo old >site/config`)
	l.apply(l.tree(append(emptyFiles(), file.Entry{Name: "config", Body: "new"})...))
	warnings, err := l.undo(undo.Recipe{})
	must(t, err)
	if !strings.Contains(fmt.Sprint(warnings), hostrecord.UnknownFiles) {
		t.Errorf("the warnings are %q, want one for the new files", warnings)
	}
	l.sh(`grep -x old site/config && [ -e site/2000 ]`)
}
