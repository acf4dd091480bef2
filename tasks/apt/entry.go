package apt

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry ensures that apt's one-line sources have a line, like Ansible's apt_repository. It accepts the
// line in any of their files, and enables it if it is commented out. After a change, it downloads the
// package lists; if that fails, it undoes the change. Choose it for a PPA or for a line that hosts already
// have in a .list file, and otherwise [Source].
type Entry struct {
	// Line is in the one-line format of sources.list(5). For "ppa:OWNER/NAME", the host gets the
	// archive's key from Launchpad.
	Line string

	File      string // for a new line: a name in sources.list.d, without ".list"; empty means one made from the address
	Absent    bool   // remove the line from all files, and a file that is then empty
	NoRefresh bool   // leave the package lists as they are
}

var (
	_ tasks.Task     = Entry{}
	_ tasks.Sampler  = Entry{}
	_ tasks.Declarer = Entry{}
)

func (e Entry) source() aptget.Source {
	return aptget.Source{
		Repo: strings.TrimSpace(e.Line), Filename: e.File, Absent: e.Absent, Verify: true,
		Update: hosttask.If(!e.NoRefresh, aptget.Update(5, 12, 60)),
	}
}

// Validate checks the line.
func (e Entry) Validate() error { return e.source().Validate() }

// String returns "apt source LINE", without credentials.
func (e Entry) String() string { return e.source().String() }

// Probe prints the release's code name, and the files with one-line sources.
func (e Entry) Probe() sh.Script { return e.source().Probe() }

// Effects implements [tasks.Declarer].
func (e Entry) Effects(got string) tasks.Effects { return e.source().Effects(got) }

// Sample simulates a Debian 12 host without the line.
func (e Entry) Sample() (before, after string) { return e.source().Sample() }

// Plan returns a step for each file that changes, and one for the lists.
func (e Entry) Plan(got string) (tasks.Change, error) {
	if err := e.Validate(); err != nil {
		return tasks.Change{}, err
	}
	c, err := e.source().Plan(got)
	for i := range c.Steps {
		c.Steps[i].Do = login.Umask + c.Steps[i].Do
	}
	return c, err
}
