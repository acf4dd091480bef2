// Package ufw manages the Uncomplicated Firewall of Debian and Ubuntu. Its tasks need root.
// If ufw is not installed, Plan returns an error, so check mode waits for its package.
//
// If a task is interrupted or times out, ufw gets ten seconds to finish. If ufw fails or is killed,
// the next task of this package loads the rules again, unless the firewall was stopped or is now disabled.
package ufw

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Action is what happens to a connection.
type Action string

// The actions of rules and policies.
const (
	Allow  Action = "allow"
	Deny   Action = "deny"   // drop it silently
	Reject Action = "reject" // tell the sender
	Limit  Action = "limit"  // allow it, unless its address has made six in 30 seconds; only for rules
)

// Firewall has the settings of ufw as a whole. Empty fields are left alone. Put it after the
// [Rule] that allows SSH: once it denies incoming connections, hrun cannot connect without one.
type Firewall struct {
	Enabled *bool // now and at boot

	// The policies for connections that no rule matches.
	Incoming, Outgoing, Routed Action

	Logging string // off, low, medium, high or full; "on" accepts any but off
}

var (
	_ tasks.Task    = Firewall{}
	_ tasks.Sampler = Firewall{}
)

type policy struct {
	direction, variable string
	action              Action
}

func (f Firewall) policies() []policy {
	return []policy{
		{"incoming", "DEFAULT_INPUT_POLICY", f.Incoming},
		{"outgoing", "DEFAULT_OUTPUT_POLICY", f.Outgoing},
		{"routed", "DEFAULT_FORWARD_POLICY", f.Routed},
	}
}

// Validate checks the policies and the log level.
func (f Firewall) Validate() error {
	for _, p := range f.policies() {
		if !slices.Contains([]Action{"", Allow, Deny, Reject}, p.action) {
			return fmt.Errorf("%q is not a policy; use allow, deny or reject", p.action)
		}
	}
	if !slices.Contains([]string{"", "on", "off", "low", "medium", "high", "full"}, f.Logging) {
		return fmt.Errorf("%q is not a log level; use on, off, low, medium, high or full", f.Logging)
	}
	return nil
}

func (f Firewall) String() string {
	var parts []string
	if f.Enabled != nil {
		parts = append(parts, "state")
	}
	for _, p := range f.policies() {
		if p.action != "" {
			parts = append(parts, p.direction+" policy")
		}
	}
	if f.Logging != "" {
		parts = append(parts, "logging")
	}
	return strings.TrimSpace("ufw " + strings.Join(parts, ", "))
}

// Probe prints the settings, and whether the firewall is active if that matters.
func (f Firewall) Probe() sh.Script {
	script := sh.Script(`grep -hE '^(DEFAULT_[A-Z]+_POLICY|ENABLED|LOGLEVEL)=' /etc/default/ufw /etc/ufw/ufw.conf`)
	if f.Enabled != nil {
		script += ` && status=$(ufw status) && printf '%s\n' "$status" | sed -n 's/^Status: /STATUS=/p'`
	}
	return ask.Probe(script+" && "+tellUnfinished, "ufw")
}

const notAtBoot = "active, but not at boot"

// Plan disables the firewall first, or enables it last.
func (f Firewall) Plan(got string) (c tasks.Change, err error) {
	if err := f.Validate(); err != nil {
		return c, err
	}
	answer, err := ask.Answer(got, "ufw")
	if err != nil {
		return c, err
	}
	found := map[string]string{}
	for line := range strings.Lines(answer) {
		name, value, _ := strings.Cut(line, "=")
		found[name] = strings.ToLower(strings.Trim(value, "\"' \n"))
	}
	state := cmp.Or(map[string]string{
		"active yes": "enabled", "active no": notAtBoot, "inactive yes": "inactive until the next boot",
	}[found["STATUS"]+" "+found["ENABLED"]], "disabled")
	if f.Enabled != nil && !*f.Enabled {
		c.Differ("state", state, "disabled", marked(isActive, "ufw disable"))
	}
	for _, p := range f.policies() {
		if p.action != "" {
			was := strings.NewReplacer("accept", "allow", "drop", "deny").Replace(found[p.variable])
			c.Differ(p.direction, was, string(p.action), marked(isEnabled, sh.Cmd("ufw", "default", string(p.action), p.direction)))
		}
	}
	if level := cmp.Or(found["LOGLEVEL"], "off"); f.Logging != "" && (f.Logging != "on" || level == "off") {
		c.Differ("logging", level, f.Logging, marked(isActive, sh.Cmd("ufw", "logging", f.Logging)))
	}
	if f.Enabled != nil && *f.Enabled {
		enable := sh.Script("ufw --force enable")
		if state == notAtBoot { // a failed start leaves that, and ufw then takes half of its rules for all
			enable = sh.Lines(enable, reload)
		}
		c.Differ("state", state, "enabled", marked("true", enable))
	}
	planReload(&c, answer)
	return c, nil
}

// Sample simulates ufw as it is installed.
func (f Firewall) Sample() (before, after string) {
	host := func(f Firewall) string {
		f.Outgoing = cmp.Or(f.Outgoing, Allow)
		s := ask.Answered + "LOGLEVEL=" + cmp.Or(f.Logging, "low") + "\n"
		for _, p := range f.policies() {
			s += p.variable + "=" + map[Action]string{"": "DROP", Deny: "DROP", Allow: "ACCEPT", Reject: "REJECT"}[p.action] + "\n"
		}
		if f.Enabled != nil && *f.Enabled {
			return s + "ENABLED=yes\nSTATUS=active\n"
		}
		return s + "ENABLED=no\nSTATUS=inactive\n"
	}
	return host(Firewall{}), host(f)
}
