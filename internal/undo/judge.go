package undo

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
)

// verdict says what an undo does with a path.
type verdict int

const (
	restorable verdict = iota // it may be as it was already
	kept                      // it stays as it is, with a warning
	refused                   // it stops the undo of its host, unless that is partial
)

// grace is how many seconds after the log's last line an interrupted change may still have written its file.
const grace = 10

// judge gives each path its verdict.
type judge struct {
	work
	logged int64 // the time of the log's last line, by the host's clock
	force  bool
}

func (j judge) all() {
	shareAttributes(j.paths)
	sorted := slices.SortedFunc(slices.Values(j.paths), func(a, b *target) int { return cmp.Compare(a.path, b.path) })
	f := newFamily(sorted)
	for _, t := range sorted {
		t.verdict, t.why = j.alone(t)
	}
	for _, t := range slices.Backward(sorted) {
		if t.verdict == restorable && t.stopsBeingDirectory() {
			t.verdict, t.why = withEntries(t, f.children[t.path])
		}
	}
	for _, t := range sorted {
		if t.verdict == restorable && t.before.Exists() {
			t.verdict, t.why = withDirectory(t, f.parent(t))
		}
	}
}

// shareAttributes handles a file that the run has changed under two of its names. The entry that came first has
// the attributes from before the run, and the last one those that it has left.
func shareAttributes(all []*target) {
	type file struct {
		inode  uint64
		digest string
	}
	names := map[file][]*target{}
	for _, t := range all {
		if t.now.Type == hostrecord.File && t.now.Links > 1 && t.inode == t.now.Inode {
			key := file{t.inode, t.now.Digest}
			names[key] = append(names[key], t)
		}
	}
	for _, same := range names {
		first := slices.MinFunc(same, func(a, b *target) int { return a.first - b.first }).before
		last := slices.MaxFunc(same, func(a, b *target) int { return a.last - b.last }).left
		for _, t := range same {
			if restore.SameContent(t.before, first) && !t.replaced() {
				t.before = first
				t.left = last
			}
		}
	}
}

// alone judges a path without regard to its directory and its entries.
func (j judge) alone(t *target) (verdict, string) {
	if t.now.Same(t.before) {
		return restorable, ""
	}
	t.edited = !j.isFromRun(t)
	needsCopy := t.before.Type == hostrecord.File && t.replaced()
	switch {
	case t.before.Type == hostrecord.Special:
		return kept, "was a device, a socket or a pipe"
	case t.edited && t.unlisted:
		return kept, "may be newer than the run"
	case needsCopy && j.log.Dropped:
		return refused, "has no copy: the run's copies have been dropped"
	case needsCopy && t.copy == "":
		return kept, "cannot be restored: " + t.lost
	case needsCopy && t.now.NoCopy:
		return refused, "has a copy that is missing or damaged"
	case t.edited && !j.force:
		return refused, j.changedBy(t)
	}
	return restorable, ""
}

// isFromRun reports whether all that differs from the earlier state is the work of the run, or of an
// undo of it that was interrupted.
func (j judge) isFromRun(t *target) bool {
	if !t.left.Known() {
		return j.mayBeFromRun(t)
	}
	now, before, left := t.now.State, t.before, t.left
	switch {
	case now.Same(left):
		return true
	case now.Type == hostrecord.Absent: // a directory cannot take the place of something else atomically
		return before.Type != left.Type && (before.Type == hostrecord.Directory || left.Type == hostrecord.Directory)
	case now.Type == hostrecord.Directory && left.Type != hostrecord.Directory:
		return before.Type == hostrecord.Directory && now.Mode == restore.NewDirectoryMode && t.now.Entries == 0
	case !restore.SameContent(now, left) && !restore.SameContent(now, before):
		return false
	}
	sameOwner := func(s hostrecord.State) bool { return s.Exists() && s.UID == now.UID && s.GID == now.GID }
	sameMode := func(s hostrecord.State) bool { // a new owner clears the set-ID bits
		return s.Exists() && (now.Mode == s.Mode || sameOwner(before) && now.Mode == s.Mode&^0o6000)
	}
	return (sameOwner(before) || sameOwner(left)) && (sameMode(before) || sameMode(left))
}

// mayBeFromRun is for a path of which the record does not say what the run has left. Only a content or a
// target would be lost, so those must be what the run has planned, or date from its time.
func (j judge) mayBeFromRun(t *target) bool {
	age := t.now.Changed - j.logged
	planned := len(t.planned) > 0 && t.planned[len(t.planned)-1] != ""
	switch {
	case t.now.Type == hostrecord.Absent, !t.replaced(), t.now.Type == hostrecord.Directory && !t.unlisted:
		return true
	case t.now.Digest != "" && slices.Contains(t.planned, t.now.Digest):
		return true
	case t.interrupted && !planned:
		return age <= grace
	}
	return age <= 0 && !t.now.Newer
}

// changedBy says how a path has changed since the run, and which run has done that, if any.
func (j judge) changedBy(t *target) string {
	if !t.left.Known() {
		return "has changed since the run was interrupted"
	}
	how := "has changed since"
	switch {
	case t.now.Type == hostrecord.Absent:
		how = "has been removed since"
	case t.left.Type == hostrecord.Absent:
		how = "has been created again since"
	case restore.SameContent(t.now.State, t.left):
		how = "has got another owner or mode since"
	}
	latest := j.record.Paths[t.path]
	if latest.Run.ID != j.log.ID && t.now.Same(latest.Left) {
		return how + ", by run " + latest.Run.ID
	}
	return how
}

// withEntries judges a directory that has to go.
func withEntries(t *target, children []*target) (verdict, string) {
	staying := t.now.Entries
	for _, child := range children {
		if child.now.Exists() && !child.before.Exists() && child.verdict == restorable {
			staying--
		}
	}
	entries := fmt.Sprintf("%d entries", staying)
	if staying == 1 {
		entries = "1 entry"
	}
	switch {
	case staying == 0:
		return restorable, ""
	case t.before.Exists():
		return refused, "was a " + restore.Describe(t.before) + ", and is a directory with " + entries + " that undo may not remove"
	}
	return kept, "is not empty: it has " + entries + " that undo may not remove"
}

// withDirectory judges a path that has to exist. Its parent is nil if the run has not changed that.
func withDirectory(t, parent *target) (verdict, string) {
	willBeCreated := parent != nil && parent.becomesDirectory() && parent.verdict == restorable
	switch {
	case t.now.Placed || willBeCreated:
		return restorable, ""
	case parent != nil && !parent.before.Exists(): // something that is not recorded has created it during the run
		return kept, "is gone, with its directory"
	}
	return refused, "has no directory any more, or a link leads to that"
}
