package firewalls

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/firewalld"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func runFirewalld(c *module.Call) (module.Result, error) {
	c.Require("state")
	offline := c.Bool("offline", false)
	if offline && !c.Bool("permanent", false) {
		c.Invalid("offline needs permanent: true")
	}
	state := c.Choice("state", "", "enabled", "disabled", "present", "absent")
	s := firewalld.Setting{
		Zone: c.String("zone"), Absent: state == "disabled" || state == "absent",
		Scope: firewalld.Runtime, Timeout: time.Duration(c.Int("timeout", 0)) * time.Second,
	}
	if c.Bool("permanent", false) {
		s.Scope = firewalld.Permanent
		if c.Bool("immediate", false) {
			s.Scope = firewalld.Both
		}
	}
	kinds := []string{
		"service", "port", "protocol", "source", "interface", "rich_rule", "icmp_block", "port_forward",
		"masquerade", "forward", "icmp_block_inversion",
	}
	c.Exclusive(append(kinds, "target")...)
	for _, name := range kinds {
		if !c.Has(name) {
			continue
		}
		s.Kind = firewalld.Kind(strings.ReplaceAll(name, "_", "-"))
		switch name {
		case "masquerade", "forward", "icmp_block_inversion":
			s.Absent = s.Absent == c.Bool(name, false)
		case "port_forward":
			s.Kind, s.Values = firewalld.ForwardPort, forwardedPorts(c)
		default:
			s.Values = []string{c.String(name)}
		}
	}
	var task tasks.Task = s
	switch forZone := state == "present" || state == "absent"; {
	case s.Kind == "" && (forZone || c.Has("target")):
		return nil, manageZone(c, s)
	case s.Kind == "":
		c.Warn("firewalld does nothing without a setting; to create or remove a zone, use the state present or absent")
		return nil, c.Err()
	case forZone:
		c.Invalid("the states present and absent are only for zones; use enabled or disabled")
	case len(s.Values) > 1:
		c.Invalid("port_forward takes one item")
	case s.Scope == firewalld.Both && !offline:
		task = immediate{s}
	}
	_, err := c.Do(task)
	return nil, err
}

// immediate is a setting that fails while firewalld is stopped, instead of waiting in its files.
type immediate struct{ Setting firewalld.Setting }

func (s immediate) String() string                   { return s.Setting.String() }
func (s immediate) Validate() error                  { return s.Setting.Validate() }
func (s immediate) Probe() sh.Script                 { return s.Setting.Probe() }
func (s immediate) Sample() (before, after string)   { return s.Setting.Sample() }
func (s immediate) Effects(got string) tasks.Effects { return s.Setting.Effects(got) }

func (s immediate) Plan(got string) (tasks.Change, error) {
	if strings.Contains(got, "\n== offline\n") {
		return tasks.Change{}, errors.New("firewalld is not running; start it, or set offline")
	}
	return s.Setting.Plan(got)
}

func manageZone(c *module.Call, s firewalld.Setting) error {
	c.Require("zone")
	if s.Scope != firewalld.Permanent {
		c.Invalid("a zone and its target can only be changed with permanent: true and without immediate")
	}
	z := firewalld.Zone{Name: s.Zone, Scope: s.Scope, Target: strings.Trim(c.Choice("target", "", "default", "ACCEPT", "DROP", "%%REJECT%%"), "%")}
	if s.Absent && z.Target != "" {
		z.Target = "default"
	} else {
		z.Absent = s.Absent
	}
	_, err := c.Do(z)
	return err
}

func forwardedPorts(c *module.Call) (values []string) {
	for _, given := range c.Dicts("port_forward") {
		fields := map[string]string{}
		for name, value := range given.All {
			if value != nil {
				fields[fmt.Sprint(name)] = fmt.Sprint(value)
			}
		}
		if fields["port"] == "" || fields["proto"] == "" || fields["toport"] == "" {
			c.Invalid("port_forward needs port, proto and toport")
		}
		value := "port=" + fields["port"] + ":proto=" + fields["proto"] + ":toport=" + fields["toport"]
		if address := fields["toaddr"]; address != "" {
			value += ":toaddr=" + address
		}
		values = append(values, value)
	}
	return values
}
