// Package recordscript writes the record that a host keeps; package hostrecord defines its format. It finds
// out what a change is about to do, and builds the scripts that a chain runs around that change.
//
// Before a change, the host writes what is at each of its paths, and copies the files. Right after it, the host
// reads what the change has left, so that nothing which is written later counts as its work.
package recordscript

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry is what a chain records of one link.
type Entry struct {
	Work
	change    hostrecord.Change // has no ID if the link only makes the host look at some paths
	watched   []string          // see [Writer.watched]
	mayCreate []sh.Script       // see [Writer.mayCreate]
	required  bool              // see [hostrecord.Options]
}

// Before returns what the shell runs between the link's guard and its change.
func (e *Entry) Before() sh.Script {
	lines := []sh.Script{"_rec_begin '' w"}
	if e.change.ID != "" {
		how := e.Scope.Letter()
		if e.Keep {
			how += "k"
		}
		if e.checksOut {
			how += "g"
		}
		lines = []sh.Script{sh.Cmd("_rec_begin", e.change.Lines(e.Planned), how)}
		lines = append(lines, e.beforeLinked()...)
		lines = append(lines, sh.Script("_rec_how="+how+" _rec_c="+e.change.ID))
	}
	for _, unit := range e.mayStart {
		started := hostrecord.UnitChange{Unit: unit, Before: hostrecord.UnitState{Active: "inactive"}, After: hostrecord.UnitState{Active: "active"}}
		lines = append(lines, sh.Cmd("_rec_do", "_rec_stopped", unit.Name, started.Line(e.change.ID)))
	}
	follow := "f"
	if e.NoFollow {
		follow = "n"
	}
	for _, name := range e.Paths[:len(e.Paths)-len(e.linked)] {
		if !e.created.paths[name] {
			lines = append(lines, sh.Cmd("_rec_do", "_rec_path", follow, tidy(name), path.Clean(name)))
		}
		if name == e.created.top {
			lines = append(lines, "_rec_base=$_rec_at")
		}
	}
	if len(e.created.paths) > 0 {
		lines = append(lines, e.created.record())
	}
	for _, name := range e.Trees {
		lines = append(lines, "_rec_members="+sh.Word(e.membersBelow(name)))
		lines = append(lines, sh.Cmd("_rec_do", "_rec_path", follow+"t", tidy(name), path.Clean(name)))
		if len(e.entries) > 0 {
			lines = append(lines, "_rec_do "+sh.Cmd("_rec_entries", e.entries...))
		}
	}
	for _, name := range e.watched {
		watch := sh.Cmd("_rec_do", "_rec_named", name)
		if !e.Wide {
			watch = `[ -z "$_rec_unlisted" ] || ` + watch
		}
		lines = append(lines, watch)
	}
	return join(append(lines, e.mayCreate...))
}

// linkedID is that of the second change of a task that makes a link. Unlike others, it does not end with a digit.
func (e *Entry) linkedID() string { return e.change.ID + "a" }

// beforeLinked records what a new link leads to as a change of its own, since that has another scope.
func (e *Entry) beforeLinked() (lines []sh.Script) {
	if len(e.linked) == 0 {
		return nil
	}
	c := e.change
	c.First = cmp.Or(c.First, c.ID)
	c.ID = e.linkedID()
	c.Scope = hostrecord.SetsAttributes
	lines = append(lines, sh.Cmd("_rec_do", "_rec_print", "%s", c.Lines("")), sh.Script("_rec_how=a _rec_c="+c.ID))
	for _, name := range e.linked {
		lines = append(lines, sh.Cmd("_rec_do", "_rec_path", "f", tidy(name), path.Clean(name)))
	}
	return lines
}

// membersBelow returns the paths that the change may write in a tree, without its top and each between
// newlines. It returns "" if that may be any path.
func (e *Entry) membersBelow(tree string) string {
	if e.members == nil || len(e.members) > maxTreePaths {
		return ""
	}
	var list strings.Builder
	for _, name := range e.members {
		if rest, isBelow := subpath.Cut(path.Clean(name), path.Clean(tree)); isBelow {
			list.WriteString(rest + "\n")
		}
	}
	return "\n" + list.String()
}

// tidy is like [path.Clean], but keeps each "..", since that may follow a link.
func tidy(name string) string {
	var kept []string
	for part := range strings.SplitSeq(name, "/") {
		if part != "" && part != "." {
			kept = append(kept, part)
		}
	}
	return "/" + strings.Join(kept, "/")
}

// join returns a script that runs all the lines, whatever their statuses.
func join(lines []sh.Script) sh.Script {
	var s strings.Builder
	for _, line := range lines {
		s.WriteString(string(line) + "\n")
	}
	return sh.Script(s.String())
}

// Recorded succeeds if the last change has been recorded in full.
const Recorded sh.Script = `[ -z "$_rec_bad" ]`

// Required reports whether the change must not start unless it is [Recorded].
func (e *Entry) Required() bool { return (e.required || e.Keep) && e.change.ID != "" }

// Refuse is the start of the apply script of such a change.
const Refuse = Recorded + ` || { echo "the change cannot be recorded, and so was not made: $_rec_bad" >&2; exit 1; }` + "\n"

// Done returns the command that follows the changes of the entries, whose status is in $_rc. It keeps $?.
func Done(entries ...*Entry) sh.Script {
	var ids []string
	for _, e := range entries {
		if e.change.ID != "" {
			ids = append(ids, e.change.ID)
		}
		if len(e.linked) > 0 {
			ids = append(ids, e.linkedID())
		}
	}
	return sh.Cmd("_rec_done", ids...)
}

// BeforeSeries is like [Entry.Before] for files of one directory, each of which has the entry at its index.
func BeforeSeries(entries []*Entry, files []string) sh.Script {
	var lines strings.Builder
	args := []string{"_rec_files", strings.TrimSuffix(path.Dir(files[0]), "/")}
	for i, e := range entries {
		lines.WriteString(e.change.Lines(e.Planned))
		name := ""
		if len(e.Paths) > 0 && path.Clean(e.Paths[0]) != files[i] {
			name = path.Clean(e.Paths[0])
		}
		args = append(args, e.change.ID, path.Base(files[i]), name)
	}
	return join([]sh.Script{sh.Cmd("_rec_begin", lines.String(), "w"), sh.Cmd("_rec_do", args...)})
}

// Elsewhere returns the script that notes changes which another account is about to make. It reads no path.
func Elsewhere(entries []*Entry) sh.Script {
	var lines strings.Builder
	for _, e := range entries {
		if e.change.ID == "" {
			continue
		}
		c := e.change
		c.Units = nil
		c.Repeats = nil
		for _, name := range append(e.Paths[:len(e.Paths):len(e.Paths)], e.Trees...) {
			c.Entries = append(c.Entries, hostrecord.Entry{Path: path.Clean(name)})
		}
		lines.WriteString(c.Lines(""))
	}
	if lines.Len() == 0 {
		return ""
	}
	return sh.Cmd("_rec_begin", lines.String(), "w") + "\n"
}

// End ends the recording of a chain. It prints why that is incomplete, or nothing.
const End sh.Script = "_rec_end"
