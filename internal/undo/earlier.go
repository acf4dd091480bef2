package undo

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/restore"
)

// completeEarlierLog adds what the log of an earlier build lacks. That has no logins, and does not say which
// recipes refuse an undo.
func (w *work) completeEarlierLog() {
	if len(w.log.Logins) > 0 {
		return
	}
	w.Final = w.Final || slices.ContainsFunc(w.log.Sources, isCluster)
	if !w.restoresPaths() {
		return
	}
	for _, text := range w.laterRestarts() {
		w.Stays = append(w.Stays, restore.Remark{Text: text})
	}
}

func (w work) restoresPaths() bool {
	return slices.ContainsFunc(w.Paths, func(t target) bool { return t.Due })
}

// addEarlierHandlers makes the handlers in the logs of an earlier build pending. If it cannot tell the marker of one,
// it refuses wherever a task of the same host would be reversed, since any of those may have notified it.
func (r Recipe) addEarlierHandlers(all []*work) {
	all = slices.DeleteFunc(slices.Clone(all), func(w *work) bool { return len(w.log.Logins) > 0 })
	restoring := restoringByOwner(all)
	for _, w := range all {
		for _, c := range w.log.Changes {
			if !c.Handler || c.Irreversible == "" {
				continue
			}
			m, known := w.earlierMarker(c)
			remark := restore.Remark{Text: fmt.Sprintf("the handler %q would have to be run by hand: the record, from an earlier release, "+
				"does not tell how to make it pending", c.Task)}
			for _, affected := range restoring[c.Host] {
				switch {
				case known:
					w.Pending = appendNew(w.Pending, m)
				case r.Force:
					affected.Stays = appendNew(affected.Stays, remark)
				default:
					affected.Refused = appendNew(affected.Refused, remark)
				}
			}
		}
	}
}

// restoringByOwner returns the work that restores paths, by the hosts whose tasks have changed paths there.
func restoringByOwner(all []*work) map[string][]*work {
	restoring := map[string][]*work{}
	for _, w := range all {
		for _, c := range w.log.Changes {
			if len(c.Entries) > 0 && w.restoresPaths() {
				restoring[c.Host] = appendNew(restoring[c.Host], w)
			}
		}
	}
	return restoring
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// longestMarker is the length beyond which a playbook's handler has a digest in the name of its marker.
const longestMarker = 64

var (
	roleHandlers  = lazyregexp.New(`(^|/)handlers/main(\.\w+)?$`)
	moduleName    = lazyregexp.New(`(^| : )[a-z0-9_.]+$`)
	commandModule = lazyregexp.New(`(^| : )(\w+\.\w+\.\w+|command|shell|raw|script|expect|make|uri)$`)
)

// earlierMarker returns the marker of a handler by its title. It returns false if that may not be its name, as for
// one that loops, is included or has no name, or if the marker belongs on another host.
func (w work) earlierMarker(c hostrecord.Change) (m hostrecord.Marker, known bool) {
	file, _, _ := strings.Cut(c.Place, ":")
	if name, is := strings.CutPrefix(c.Task, "handler "); is && (file == "" || path.Ext(file) == ".go") {
		return hostrecord.Marker{File: program.Marker{Name: name}.File()}, true
	}
	isPlaybook := func(source string) bool { return path.Clean(source) == file }
	mayBeIncluded := !roleHandlers().MatchString(file) && !slices.ContainsFunc(w.log.Sources, isPlaybook)
	mayBeUnnamed := commandModule().MatchString(c.Task) || c.Irreversible != "command" && moduleName().MatchString(c.Task)
	if c.Host != w.host || mayBeIncluded || mayBeUnnamed || strings.Contains(c.Task, " (item=") || len(c.Task) > longestMarker {
		return m, false
	}
	return hostrecord.Marker{File: program.Marker{Name: c.Task}.File()}, true
}

func isCluster(source string) bool {
	recipe, command, _ := strings.Cut(source, "/")
	return (recipe == "hapx" || recipe == "vrrp") && slices.Contains([]string{"", "upgrade", "retire", "failover"}, command)
}

// laterRestarts names the units that the handlers of the next run have restarted or reloaded. This run may have
// left those pending, and the units then have its files.
func (w work) laterRestarts() (lines []string) {
	later := w.record.Logs[1+slices.IndexFunc(w.record.Logs, func(l hostrecord.Log) bool { return l.ID == w.log.ID }):]
	if len(later) == 0 || later[0].Undoes != "" {
		return nil
	}
	for _, c := range later[0].Changes {
		for _, r := range c.Repeats {
			isRepeated := slices.ContainsFunc(w.units, func(u unit) bool { return u.is(r.Unit) && u.interrupts() })
			if c.Handler && r.Name != "" && !isRepeated {
				lines = append(lines, fmt.Sprintf("run %s's %s of %s, which may have read these files, is not repeated", later[0].ID, r.Verb, r.Name))
			}
		}
	}
	return lines
}
