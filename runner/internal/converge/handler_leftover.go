package converge

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/runner/report"
)

// leftover lists the handlers that were pending when a host was first probed.
type leftover struct {
	dir     directory
	path    string
	files   []string
	notes   map[string][]string       // by file
	origins map[string]program.Origin // by file

	restored []hostrecord.Restored
	ofOthers []string // the paths of other accounts' markers
}

// directory identifies a directory, also among several names of one machine.
type directory struct{ boot, inode string }

// parseLeftover parses the output of [program.ListRecords].
func parseLeftover(output string) leftover {
	lines := strings.Split(strings.TrimSuffix(output, "\n"), "\n")
	var ofOthers []string
	for len(lines) > 0 && strings.HasPrefix(lines[0], "!") {
		ofOthers = append(ofOthers, lines[0][1:])
		lines = lines[1:]
	}
	if len(lines) < 2 {
		return leftover{ofOthers: ofOthers}
	}
	l := leftover{dir: directory{inode: lines[0]}, path: lines[1], ofOthers: ofOthers}
	file := ""
	for _, line := range lines[2:] {
		if note, ok := strings.CutPrefix(line, " "); ok {
			set(&l.notes, file, append(l.notes[file], note))
		} else if origin, ok := strings.CutPrefix(line, "+"); ok {
			set(&l.origins, file, program.ParseOrigin(origin))
		} else if text, ok := strings.CutPrefix(line, "="); ok {
			l.restored = append(l.restored, hostrecord.ParseRestored(text))
		} else if text, ok := strings.CutPrefix(line, "~"); ok && len(l.restored) > 0 {
			last := &l.restored[len(l.restored)-1]
			last.Reports = append(last.Reports, strings.Fields(text)...)
		} else {
			l.files = append(l.files, line)
			file = line
		}
	}
	return l
}

// WarnOfLeftovers names the pending handlers that this run does not declare. They may
// belong to another recipe, but if they were renamed, nothing will ever run them. A check
// also reports them as not checked. Call it after all stages.
func (f *Fleet) WarnOfLeftovers() {
	type file struct {
		dir  directory
		name string
	}
	known := map[file]bool{}
	for _, h := range f.hosts {
		for _, m := range h.Markers() {
			known[file{h.handlers.leftover.dir, m.File()}] = true
			for _, name := range program.Inherited(m) {
				known[file{h.handlers.leftover.dir, name}] = true
			}
		}
	}
	hosts := map[string][]string{} // by path
	become := map[string]bool{}    // by path
	causes := map[string]string{}  // by path, if it has a namesake
	ofUndo := map[string]bool{}    // by path
	for _, h := range f.Hosts() {
		h.warnOfMissedUpdates()
		if h.recovered() { // it was probed in the middle of this run
			continue
		}
		if h.hasFlow() && h.Failed() { // its flow may have ended before it could claim them
			continue
		}
		h.warnOfOtherAccounts()
		for _, name := range h.handlers.leftover.files {
			at := file{h.handlers.leftover.dir, name}
			if known[at] {
				continue
			}
			known[at] = true
			path := h.handlers.leftover.path + "/" + name
			hosts[path] = append(hosts[path], h.Name)
			become[path] = become[path] || h.inventory.Connection.Become.Enabled
			_, ofUndo[path] = handlerid.OfUndo(h.handlers.unclaimed[name])
			m, ok := program.MarkerOf(name)
			switch {
			case ok && !ofUndo[path] && h.hasNamesakeOf(m):
				causes[path] = h.handlers.unclaimed[name].Origin.Task
			case ok && f.cfg.Check:
				reportLeftover(h, m)
			}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(hosts)) {
		m, ok := program.MarkerOf(path[strings.LastIndexByte(path, '/')+1:])
		if !ok {
			continue
		}
		subject := strings.Join(hosts[path], ", ") + ": " + report.Event{Task: m.String()}.Title()
		drop := f.cfg.Events.Audience.Setting("run: "+dropCommand(hosts[path], m, become[path]), "remove "+path)
		if ofUndo[path] {
			f.cfg.Events.Warn(warning.LeftoverHandler.Labelf("%s is pending from an undo that has not finished: repeat that undo, or do this work by hand and %s", subject, drop))
			continue
		}
		if cause, hasNamesake := causes[path]; hasNamesake {
			if cause != "" {
				cause = fmt.Sprintf(", for a change of %q", cause)
			}
			f.cfg.Events.Warn(warning.LeftoverHandler.Labelf("%s is pending from an earlier run%s; a later step of that name has another script and other causes, "+
				"so it stays pending for the recipe or release that it belongs to; if that is obsolete, %s", subject, cause, drop))
			continue
		}
		f.cfg.Events.Warn(warning.LeftoverHandler.Labelf("%s is pending from an earlier run, but is not part of this one: apply the recipe that it belongs to, with all its tags and stages; "+
			"if the recipe no longer adds it, do its work by hand and %s", subject, drop))
	}
}

// hasNamesakeOf reports whether a namesake has set a marker aside, or one in this run disowns it. That is usually the
// marker of a release that has been replaced, so it does not count against a check. But tags may have left out
// the handler that a copy belongs to.
func (h *Host) hasNamesakeOf(m program.Marker) bool {
	left := h.handlers.unclaimed[m.File()]
	if name, isCopy := handlerid.Original(left); isCopy {
		id, _ := h.handlers.ownerOf(name)
		return !h.fleet.filtered || slices.ContainsFunc(left.Notes, id.Disowns)
	}
	return slices.ContainsFunc(h.Markers(), func(own program.Marker) bool { return program.IsOfNamesake(own, left) })
}

// reportLeftover keeps a check from finding a host in sync while work is pending there.
func reportLeftover(h *Host, m program.Marker) {
	e := report.Event{Type: report.TypeHandler, Task: m.String()}
	if m.IsUpdate() {
		e.Type = report.TypeRollingUpdate
	}
	reportUnchecked(h, e, "an earlier run has left it pending, and it is not part of this one")
}
