package aptget

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Simulated is the task that runs a command of apt-get, such as upgrade, if a simulation
// shows that it has something to do.
type Simulated = simulated

type simulated struct {
	Verb      string
	Arguments []string
	Options   Options
}

// Simulated returns the task for a command of apt-get.
func (o Options) Simulated(verb string, arguments ...string) Simulated {
	return simulated{verb, arguments, o}
}

func (s simulated) String() string {
	return strings.Join(append([]string{"apt-get", s.Verb}, s.Arguments...), " ")
}

func (s simulated) Probe() sh.Script {
	return installer.Attempt(s.Options.simulate(s.Verb) + installer.Words(s.Arguments))
}

func (simulated) Sample() (before, after string) { return "Inst openssl [1.0] (1.1 Debian)\n", "" }

var action = lazyregexp.New(`(?m)^(Inst|Conf|Remv|Purg|Del) (\S+)(?: \[(\S+)\])?(?: \((\S+))?`)

func (s simulated) Plan(got string) (tasks.Change, error) {
	out, err := installer.Attempted(got)
	if err != nil && !strings.Contains(err.Error(), "dpkg was interrupted") {
		return tasks.Change{}, err
	}
	var d installer.Difference
	if err != nil {
		d.Add("dpkg", "interrupted", "finished")
	}
	for _, m := range action().FindAllStringSubmatch(out, -1) {
		switch {
		case m[1] == "Del":
			d.Add(m[2], "downloaded", "deleted")
		case m[1] != "Conf":
			d.Add(m[2], cmp.Or(m[3], notInstalled), cmp.Or(m[4], notInstalled))
		case !strings.Contains(out, "Inst "+m[2]+" "):
			d.Add(m[2], "unconfigured", m[4])
		}
	}
	if d.Empty() {
		return tasks.Change{Output: out}, nil
	}
	return d.Change(s.Options.unattended(login.Parsable + s.Options.aptGet(s.Verb) + installer.Words(s.Arguments))), nil
}
