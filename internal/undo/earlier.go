package undo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo/restore"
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
