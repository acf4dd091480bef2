package handlerid

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// undoSource matches the place of the tasks that notify an undo's handlers.
var undoSource = lazyregexp.New(`(^|/)internal/undo/undo\.go:\d`)

// OfUndo returns the work that an undo has left in a marker, or in a copy of one. It returns false for any other
// record, and for one that a user's handler shares. The manager of the unit is not known.
//
// An undo names its handlers after their work, so no recipe can be expected to have a namesake.
func OfUndo(r program.Record) (work hostrecord.Repeat, isOfUndo bool) {
	builtIn := ID{}.AsBuiltIn()
	if !undoSource().MatchString(r.Origin.Source) || slices.ContainsFunc(r.Notes, builtIn.Disowns) {
		return work, false
	}
	name := r.Name
	original, isCopy := Original(r)
	if isCopy {
		name = original
	}
	if name == "reload systemd" {
		return hostrecord.Repeat{Verb: hostrecord.DaemonReload}, true
	}
	verb, unit, _ := strings.Cut(name, " ")
	work.Verb = hostrecord.Verb(verb)
	work.Name = unit
	return work, unit != "" && (work.Verb == hostrecord.Restart || work.Verb == hostrecord.Reload)
}
