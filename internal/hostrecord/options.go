package hostrecord

import (
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// Variable is the inventory variable that turns the record on. It is a boolean, or the name of the project.
const Variable = "hrun_record"

// Options say how a run writes the records of its hosts. The runner fills in what the zero value lacks.
type Options struct {
	Run  Run
	Root string // the project's directory on the control node

	Always bool // the run is recorded on all hosts, whatever [Variable] says
	Prune  bool // it also removes leftovers

	RefuseEdited bool // a change of a path that was edited on the host is refused

	// Required means that a change fails before it starts unless it has been recorded, with the copies of
	// its files. A tree or a file that is too large to keep does not count.
	Required bool
}

// For returns the run as the record of a host has it, and false if the host keeps none.
func (o Options) For(host inventory.Host) (run Run, recorded bool) {
	run = o.Run
	var setting string
	_ = host.Decode(Variable, &setting) // the inventory has validated it
	switch strings.ToLower(setting) {
	case "", "false", "no", "n", "off", "f", "0":
		return run, o.Always
	case "true", "yes", "y", "on", "t", "1":
	default:
		run.Project = setting
	}
	return run, true
}
