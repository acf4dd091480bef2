package undo

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
)

// sequels has the title of a task that no undo repeats, by the place of the task whose change has made it run. With
// become, delegate_to, run_once or hostvars, the two are in different logs.
type sequels map[string]string

func sequelsIn(all []*work) sequels {
	s := sequels{}
	for _, w := range all {
		for _, c := range w.log.Changes {
			for _, place := range c.Causes {
				s[place] = c.Task
			}
		}
	}
	return s
}

// outside returns the sequels of a log's changes, except for those that the log has itself.
func (s sequels) outside(log *hostrecord.Log) (found []restore.Sequel) {
	for _, c := range log.Changes {
		title, caused := s[c.Place]
		isSequel := func(other hostrecord.Change) bool { return slices.Contains(other.Causes, c.Place) }
		if caused && !slices.ContainsFunc(log.Changes, isSequel) {
			found = append(found, restore.Sequel{Change: c.ID, Title: title})
		}
	}
	return found
}
