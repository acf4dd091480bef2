package hostrecord

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// The file inSyncFile has the paths that an apply has found in sync, and that no log knows. It consists of parts:
//
//	in-sync 1
//	a run line, as in a log
//	"watch PATH" for each path
//	"secret HEX PATH" for each of [Change.Secrets] in a path
//	their states, as [statesOfPaths] prints them
//
// A later part replaces what an earlier one says of a path. A part of another version is ignored.
const (
	inSyncFile   = "in-sync"
	inSyncHeader = "\nin-sync 1\n"
	maxInSync    = 20000
)

// sighted is a path of that file.
type sighted struct {
	run   Run
	lines string // all that are about it
}

// readInSync reads that file.
func (r *Record) readInSync(text string) {
	r.inSync = map[string]sighted{}
	for _, part := range strings.Split(text, inSyncHeader)[1:] {
		part, _, _ = strings.Cut(part, "\nin-sync ")
		head, body, _ := strings.Cut(part, "\n")
		var run Run
		eachLine(head+"\n", func(_ string, f *fields) { run = f.run() })
		for line := range strings.Lines(body) {
			kind, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " /")
			name, _, _ := strings.Cut("/"+rest, "\t")
			earlier, isWatched := r.inSync[name]
			switch {
			case !strings.HasSuffix(line, "\n") || !IsID(run.ID):
			case kind == "watch":
				r.inSync[name] = sighted{run, line}
			case isWatched:
				r.inSync[name] = sighted{run, earlier.lines + line}
			}
			if encoded, isSecret := strings.CutPrefix(kind, "secret "); isSecret {
				part, _ := hex.DecodeString(encoded) // a damaged line still masks what it has
				r.Secrets = append(r.Secrets, string(part))
			}
		}
	}
}

// InSync returns what was at a path when an apply found it in sync. It returns false if nothing was, or if hrun
// has changed or removed the path. The name is the task's, so it may have links above it.
func (r *Record) InSync(name string) (latest Latest, found bool) {
	s := r.inSync[name]
	_, isChanged := r.Path(name)
	latest = Latest{Run: s.run, Time: s.run.Time, Path: name, Left: parseStates(s.lines)[name]}
	return latest, latest.Left.Exists() && !isChanged && !r.isRemoved(name, s)
}

// isRemoved reports whether hrun has removed a path, or a directory above it, since it was found in sync.
func (r *Record) isRemoved(name string, s sighted) bool {
	for ; name != path.Dir(name); name = path.Dir(name) {
		at, found := r.removed[name]
		if found && !at.Before(s.run.Time) {
			return true
		}
	}
	return false
}

// lastRemovals returns when the logs have last removed each path, by both of its names.
func lastRemovals(logs []Log) map[string]time.Time {
	removed := map[string]time.Time{}
	for _, l := range logs {
		for _, c := range l.Changes {
			for _, e := range c.Entries {
				if e.After.Type == Absent {
					removed[e.Path] = c.Time
					removed[cmp.Or(e.Name, e.Path)] = c.Time
				}
			}
		}
	}
	return removed
}

// survives reports whether a change leaves the edit of a path that was only found in sync. A new mode does not
// overwrite what a log has gained.
func (r *Record) survives(e Edit, change Intent) bool {
	_, isInSync := r.InSync(e.Path)
	was, now := e.Left, r.present[e.Path]
	hasSameAttributes := was.Type == now.Type && was.Mode == now.Mode && was.UID == now.UID && was.GID == now.GID
	return isInSync && hasSameAttributes && change.Scope == SetsAttributes
}

// Findings are the paths that the tasks of an apply manage.
type Findings struct {
	Changed []string
	InSync  []string // for all tasks that manage them

	// Partly are in sync for the tasks that have run. Another one might still overwrite an edit.
	Partly []string
}

// NoteInSync returns the script that notes the states of the paths which a run has found in sync, so that a
// later edit shows. It follows [Create], and is empty if the record is up to date.
func (r *Record) NoteInSync(by Run, found Findings, mask func(string) string) sh.Script {
	current := maps.Clone(r.inSync)
	maps.DeleteFunc(current, r.isRemoved)
	for _, name := range found.Changed {
		delete(current, name)
	}
	for _, name := range found.InSync {
		if _, isEdited := r.edits[name]; isEdited { // the code now agrees with the edit
			delete(current, name)
		}
	}
	added := slices.DeleteFunc(slices.Concat(found.InSync, found.Partly), func(name string) bool {
		_, isNoted := current[name]
		_, isChanged := r.Path(name)
		return isNoted || isChanged || !isWatchable(name)
	})
	slices.Sort(added)
	added = added[:min(len(added), max(maxInSync-len(current), 0))]

	var script sh.Script
	if len(current) < len(r.inSync) {
		script = "printf %s " + sh.Word(formatInSync(current)) + " >.new$$ && mv -f .new$$ " + inSyncFile + " || { rm -f .new$$; exit 1; }\n"
	}
	if len(added) > 0 { // appended in one piece, since the other names of the machine may add theirs
		script += "part=$(\nexec 2>/dev/null\npaths=" + sh.Word(strings.Join(added, "\n")) + `
printf '%s\n' "$paths" | sed 's/^/watch /'
printf %s ` + sh.Word(secretsOfPaths(added, mask)) + "\n" + statesOfPaths + "\n)\nprintf '%s%s\\n' " + sh.Word(inSyncHeader+by.Line()) + ` "$part" >>` + inSyncFile + " || exit\n"
	}
	return script
}

func secretsOfPaths(names []string, mask func(string) string) string {
	var b strings.Builder
	for _, name := range names {
		for _, part := range maskedParts(name, mask(name)) {
			fmt.Fprintf(&b, "secret %x %s\n", part, name)
		}
	}
	return b.String()
}

func isWatchable(name string) bool {
	isVirtual := strings.HasPrefix(name, "/proc/") || strings.HasPrefix(name, "/sys/")
	return isCleanPath(name) && name != "/" && !isVirtual && !strings.ContainsAny(name, "\t\n\\")
}

func formatInSync(paths map[string]sighted) string {
	byRun := map[string][]string{}
	for _, s := range paths {
		head := s.run.Line()
		byRun[head] = append(byRun[head], s.lines)
	}
	var b strings.Builder
	for _, head := range slices.Sorted(maps.Keys(byRun)) {
		slices.Sort(byRun[head])
		b.WriteString(inSyncHeader + head + strings.Join(byRun[head], ""))
	}
	return b.String()
}
