package recordscript_test

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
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

// manyFiles are more than the host can list in one tree.
func manyFiles() []file.Entry {
	entries := make([]file.Entry, 2001)
	for i := range entries {
		entries[i] = file.Entry{Name: fmt.Sprintf("%d/%d", i%7, i), Body: fmt.Sprint(i)}
	}
	return entries
}

func TestManyNewEntriesAreRecorded(t *testing.T) {
	t.Parallel()
	for name, setup := range map[string]string{"in a new directory": ":", "beside a replaced file": "mkdir site; echo old >site/config"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			l.sh(setup)
			before := l.snapshot()
			l.apply(l.tree(append(manyFiles(), file.Entry{Name: "config", Body: "new"})...))
			l.mustDescribe(before, true)
			if c := l.lastLog().Changes[0]; c.Irreversible != "" {
				t.Errorf("%q is not reversible", c.Irreversible)
			}
		})
	}
}

func TestUndoLeavesADisposableTree(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`echo old >current`)
	l.apply(work(func(h *recipes.Host) {
		h.Do(filetree.Disposable(file.Tree{Path: l.path("site"), Entries: manyFiles()}), file.Content{Path: l.path("current"), Body: "new"})
	}))
	warnings, err := l.undo(undo.Recipe{})
	must(t, err)
	if !strings.Contains(fmt.Sprint(warnings), hostrecord.UnknownFiles) {
		t.Errorf("the warnings are %q, want one for the new files", warnings)
	}
	l.sh(`grep -x old current && [ -e site/0/0 ]`)
}

func TestNewEntriesWithUnusualNamesBehindALink(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*lab){"dash": func(*lab) {}, "busybox": (*lab).onlyBusyBox} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			prepare(l)
			l.sh(`umask 022; mkdir real; ln -s real site; echo theirs >real/other`)
			before := l.snapshot()
			l.apply(l.tree(
				file.Entry{Name: "*", Body: "1"}, file.Entry{Name: " a\tb/c\\d 'e' ", Body: "2"}, file.Entry{Name: "-n/$x"},
				file.Entry{Name: "link", Mode: fs.ModeSymlink, Target: "other"},
			))
			l.mustDescribe(before, true)
			if _, found := l.record().Path(l.path("site/-n/$x")); !found {
				t.Error("the record does not know an entry by the task's name for it")
			}
			l.mustUndoTo(before)
		})
	}
}

// stamping is a tree with a further step, which writes to an entry that is in sync.
type stamping struct{ file.Tree }

func (s stamping) Plan(got string) (tasks.Change, error) {
	c, err := s.Tree.Plan(got)
	if slices.ContainsFunc(c.Steps, func(step tasks.Step) bool { return step.Operation() == tasks.Create }) {
		c.Differ("stamp", "old", "new", sh.Cmd("touch", "-d", "@1000", s.Path+"/same"))
	}
	return c, err
}

func (s stamping) Effects(got string) tasks.Effects {
	e := s.Tree.Effects(got)
	e.Reads = append(e.Reads, tasks.Path.Of("/etc/hostname")...)
	return e
}

func TestAllEntriesOfAWrappedTreeAreRecorded(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`umask 022; mkdir site; : >site/same`)
	l.apply(work(func(h *recipes.Host) {
		h.Do(stamping{file.Tree{Path: l.path("site"), Entries: []file.Entry{{Name: "same"}, {Name: "new"}}}})
	}))
	l.sh(`grep -q '^before.*site/same' "$record"/0*/log`)
}

func TestEntryThatAppearsBeforeTheChangeIsKept(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`umask 022; mkdir site`)
	// The record starts after the guard, and reads the free space first.
	l.prelude = fmt.Sprintf(`stat() { [ "$1" != -f ] || [ -e %[1]s ] || printf theirs >%[1]s; command stat "$@"; }`, l.path("site/late"))
	l.apply(work(func(h *recipes.Host) {
		tree := h.Task(file.Tree{Path: l.path("site"), Entries: []file.Entry{{Name: "late", Body: "theirs"}, {Name: "new"}}})
		h.Task(file.Content{Path: l.path("site/late"), Body: "ours"}).IfChanged(tree)
	}))
	l.prelude = ""
	l.mustUndo(undo.Recipe{})
	l.sh(`[ "$(ls site)" = late ] && [ "$(cat site/late)" = theirs ]`)
}

func TestNewEntriesBeyondTheLimitOfARunAreLeftOut(t *testing.T) {
	t.Parallel()
	tree := file.Tree{Path: "/srv/site", Entries: make([]file.Entry, 20_001)}
	for i := range tree.Entries {
		tree.Entries[i].Name = fmt.Sprint(i)
	}
	const got = "absent\n"
	change, err := tree.Plan(got)
	must(t, err)
	w := recordscript.Describe(recordscript.Plan{Step: &program.Step{}, Task: tree, Got: got, Change: change, Effects: tree.Effects(got), Counts: true})
	if !slices.Equal(w.Paths, []string{tree.Path}) || w.Irreversible != hostrecord.UnknownFiles {
		t.Errorf("%d paths, and %q is not reversible", len(w.Paths), w.Irreversible)
	}
}
