package ufw

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// rules is the kind of ufw's rules, which are named by what they match.
const rules tasks.Kind = "ufw rule"

// Effects implements [tasks.Declarer].
func (Firewall) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Path.Of("/etc/default/ufw", "/etc/ufw/ufw.conf"))
	e.Alters = append(e.Alters, tasks.Kind("ufw setting").All()...)         // in the kernel
	e.Alters = append(e.Alters, tasks.Path.Of(strings.Fields(files)...)...) // they have the rules for logging
	return e
}

// Effects implements [tasks.Declarer].
func (r Rule) Effects(got string) tasks.Effects {
	// Rules do not read the files that they all write, or each would wait for the others.
	e := effect.Manages(rules.Of(strings.Join([]string{r.Port, r.App, r.From, r.FromPort, r.To, r.In, r.Out}, "|")))
	e.Alters = append(e.Alters, tasks.Path.Of(strings.Fields(files)...)...)
	if isUnfinished(got) { // only the first task reloads them
		e.Reads = append(e.Reads, tasks.Path.Of(strings.Fields(files)...)...)
	}
	if r.App != "" {
		e.Reads = append(e.Reads, tasks.Tree.Of("/etc/ufw/applications.d")...)
	}
	return e
}
