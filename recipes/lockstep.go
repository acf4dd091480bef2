package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/lockstep"
)

// warnOfTaskOrders finds the stages whose hosts cannot wait for each other at the same task in YAML.
func (p *Play) warnOfTaskOrders() {
	build := program.BuildOf(p.Context())
	for _, s := range p.Stages {
		hosts := slices.DeleteFunc(slices.Clone(s.Hosts), func(h *Host) bool { return h.frame == nil || !build.Selects(h.Name) })
		if !s.runsTogether(len(hosts)) {
			continue
		}
		var orders lockstep.Orders[program.Caller]
		for _, h := range hosts {
			if c, found := orders.Add(h.Name, h.tasksInYAML()); found {
				p.Warn("%s", c.Warning(c.Line.Short()))
				break
			}
		}
	}
}

// runsTogether reports whether some batch of so many hosts has more than one.
func (s *Stage) runsTogether(hosts int) bool {
	if s.Once {
		return false
	}
	for batch := range hosts - 1 { // the last host would be alone
		if s.Serial.Size(batch, hosts) > 1 {
			return true
		}
	}
	return false
}

// tasksInYAML lists those of the host in the order of a run, followed by its handlers in YAML.
func (h *Host) tasksInYAML() (all []lockstep.Task[program.Caller]) {
	for _, w := range h.Work {
		if call := w.framed(); call != nil {
			all = append(all, lockstep.Task[program.Caller]{Line: w.inYAML, Data: call.Data})
		}
	}
	for _, hd := range h.Handlers {
		if at := h.declarationOf(hd).inYAML; at != 0 {
			all = append(all, lockstep.Task[program.Caller]{Line: at, Data: hd.Name})
		}
	}
	return all
}
