package pacemaker

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Fencers is a role that gives a node its fence agents. Put it after [Manager].
type Fencers []Fencing

// On installs the distribution's collection of agents if an agent is missing, and
// fails if that does not have it.
func (fs Fencers) On(h *recipes.Host) error {
	for _, f := range fs {
		a := agent{Name: f.Agent, Path: "/usr/sbin/" + f.Agent, Package: "fence-agents", RHEL: "fence-agents-all"}
		if strings.HasPrefix(f.Agent, "external/") {
			a = agent{Name: f.Agent, Path: path.Join("/usr/lib/stonith/plugins", f.Agent), Package: "cluster-glue"}
		}
		h.Do(a)
	}
	return nil
}

// addressAgent is the agent of the VIPs. Ubuntu's pacemaker does not always bring it.
func addressAgent() agent {
	return agent{Name: "IPaddr2", Path: "/usr/lib/ocf/resource.d/heartbeat/IPaddr2", Package: "resource-agents", Ubuntu: "resource-agents-base"}
}

// agent installs the package of a resource agent or fence agent, unless the agent
// is there: it may be the user's own, or come from another package.
type agent struct {
	Name, Path   string
	Package      string // on Debian
	Ubuntu, RHEL string // empty means the same as on Debian
}

var (
	_ tasks.Sampler    = agent{}
	_ tasks.Questioner = agent{}
)

const agentInstalled = "installed\n"

func (a agent) String() string { return "agent " + a.Name }

// InstallsAgent marks the task as one that may precede the retirement of another cluster.
func (agent) InstallsAgent() {}

func (a agent) set(ubuntu bool) packages.Set {
	if ubuntu && a.Ubuntu != "" {
		return packages.Portable(a.Ubuntu)
	}
	s := packages.Portable(a.Package)
	if a.RHEL != "" {
		s.DNF.Instead = map[string][]string{a.Package: {a.RHEL}}
	}
	return s
}

func (a agent) present() sh.Script { return "[ -x " + sh.Word(a.Path) + " ]" }

// Probe prints "installed", "no pacemaker", or "ubuntu" or "other" before the state of
// the package.
func (a agent) Probe() sh.Script {
	return "if " + a.present() + `; then echo installed
elif ! [ -x /usr/sbin/pacemakerd ]; then echo no pacemaker
elif grep -Eqs '^ID(_LIKE)?=.*ubuntu' /etc/os-release; then echo ubuntu
` + a.set(true).Probe() + `
else echo other
` + a.set(false).Probe() + "\nfi"
}

// Question saves the probe's process if the agent is there.
func (a agent) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.present() + " && echo installed"}
}

// Plan waits for pacemaker, whose dependencies may have the agent.
func (a agent) Plan(got string) (tasks.Change, error) {
	first, rest, _ := strings.Cut(got, "\n")
	switch first {
	case "installed":
		return tasks.Change{}, nil
	case "no pacemaker":
		return tasks.Change{Expected: agentInstalled}, errors.New("pacemaker is not installed")
	case "ubuntu", "other":
	default:
		return tasks.Change{}, fmt.Errorf("the probe printed %q", got)
	}
	set := a.set(first == "ubuntu")
	from := set.Names[0]
	if a.RHEL != "" {
		from += " (RHEL: " + a.RHEL + ")"
	}
	missing := "there is no " + a.Path + ", and the package " + from + " did not provide it: check the agent's name, or add its package to packages"
	c, err := set.Plan(rest)
	if err != nil {
		return c, err
	}
	if c.Empty() {
		return c, errors.New(missing)
	}
	last := &c.Steps[len(c.Steps)-1]
	last.Do = sh.Group(sh.Subshell(last.Do) + " || exit\n" + a.present() + " || { " + sh.Cmd("echo", missing) + " >&2; exit 1; }")
	return c, nil
}

// Sample simulates a host that has the agent.
func (agent) Sample() (before, after string) { return agentInstalled, agentInstalled }
