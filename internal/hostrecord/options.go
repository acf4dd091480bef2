package hostrecord

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/inventory"
)

// Options say how a run writes the records of its hosts. The runner fills in what the zero value lacks.
type Options struct {
	Run  Run
	Root string // the project's directory on the control node

	Checkout gitrepo.Checkout // that has Root; the runner always sets it

	// Sources own the run's claims. They are those of Run, with more exact names for Go recipes. Nil means those of Run.
	Sources []string

	// FormerSources are the lists to which earlier releases may have given the claims of such a run.
	FormerSources [][]string

	// Place is where the run's Go recipes are. It is empty for those of the hrun command itself. Two recipes may have
	// one name, so a prune does not remove what is still claimed from another place.
	Place string

	// Origin returns what tells a host's project from others of its name, or "". It may be nil. Hosts call it concurrently.
	Origin func(host inventory.Host) string

	Always bool // the run is recorded on all hosts, whatever [Variable] says
	Prune  bool // it also removes leftovers

	PrunePaths []string // leftovers that it removes even if they are in doubt, with or without Prune

	LoginTest time.Duration // if positive, an undo or a prune takes itself back unless a new login works within this time

	UndoneLogin Login // what the command line of the undone run says about its login; may be zero

	// Writes is told of each round trip that adds to the log of a host. It may be nil. Hosts call it concurrently.
	Writes func(host string, asRoot bool)

	RefuseEdited bool // a change of a path that was edited on the host is refused

	// Required means that a change fails before it starts unless it has been recorded, with the copies of
	// its files. A tree or a file that is too large to keep does not count.
	Required bool
}

// For returns the run as the record of a host has it, and false if the host keeps none.
func (o Options) For(host inventory.Host) (run Run, recorded bool) {
	setting := SettingOf(host)
	run = o.Run
	run.Project = cmp.Or(setting.Project, run.Project)
	return run, setting.On || o.Always
}
