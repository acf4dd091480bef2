package firewalls

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/ufw"
)

// runUFW adds the rule before it enables the firewall or sets a policy, so that a task
// cannot lock hrun out between the two.
func runUFW(c *module.Call) (module.Result, error) {
	state := c.Choice("state", "", "enabled", "disabled", "reloaded", "reset")
	direction := c.Choice("direction", "", "in", "incoming", "out", "outgoing", "routed")
	f := ufw.Firewall{Logging: c.Choice("logging", "", "on", "off", "low", "medium", "high", "full")}
	if state == "enabled" || state == "disabled" {
		f.Enabled = new(state == "enabled")
	}
	switch policy := ufw.Action(c.Choice("default", "", "allow", "deny", "reject")); {
	case policy == "":
	case direction == "in" || direction == "out":
		c.Invalid("the direction of a default policy must be incoming, outgoing or routed")
	case direction == "outgoing":
		f.Outgoing = policy
	case direction == "routed":
		f.Routed = policy
	default:
		f.Incoming = policy
	}
	if f == (ufw.Firewall{}) && state == "" && !c.Has("rule") {
		c.Invalid("nothing to do: set state, default, rule or logging")
	}
	var r ufw.Rule
	if c.Has("rule") {
		var err error
		r = ufwRule(c, direction)
		r.Position, err = position(c)
		if err != nil {
			return nil, err
		}
	}
	if err := c.Err(); err != nil {
		return nil, err
	}

	// A task that waits does not keep the others from being probed.
	var first error
	do := func(wanted bool, t tasks.Task) {
		if !wanted || pkgcall.Failed(first) {
			return
		}
		_, err := c.Do(t)
		if first == nil || pkgcall.Failed(err) {
			first = err
		}
	}
	do(state == "reset", ufwReset())
	do(c.Has("rule"), quietRule{r})
	do(f != ufw.Firewall{}, Firewall(f))
	do(state == "reloaded", ufwReload())
	return nil, first
}

// quietRule is a rule without warnings, as in Ansible.
type quietRule struct {
	original `definition:"instead"`
}

// original is a task whose plan another one amends. Embedded as an interface, it passes its effects on.
type original interface {
	tasks.Task
	tasks.Declarer
	tasks.Sampler
	Validate() error
}

func (r quietRule) Plan(got string) (tasks.Change, error) {
	c, err := r.original.Plan(got)
	c.Warning = ""
	return c, err
}

func ufwRule(c *module.Call, direction string) ufw.Rule {
	c.Exclusive("direction", "interface_in")
	c.Exclusive("direction", "interface_out")
	c.Exclusive("name", "proto", "logging")
	r := ufw.Rule{
		Action: ufw.Action(c.Choice("rule", "allow", "deny", "reject", "limit")),
		Port:   c.String("to_port"), Protocol: c.String("proto"), App: c.String("name"),
		From: c.String("from_ip"), FromPort: c.String("from_port"), To: c.String("to_ip"),
		In: c.String("interface_in"), Out: c.String("interface_out"), Outgoing: direction == "out", Routed: c.Bool("route", false),
		Log: c.Bool("log", false), Comment: c.String("comment"), Absent: c.Bool("delete", false),
	}
	switch name := c.String("interface"); {
	case direction != "" && direction != "in" && direction != "out":
		c.Invalid("the direction of a rule must be in or out")
	case name == "":
	case direction == "in":
		r.In = name
	case direction == "out":
		r.Out = name
	default:
		c.Invalid("interface needs a direction")
	}
	return r
}
