package firewalls

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/firewalld"
)

func runFirewalld(c *module.Call) (module.Result, error) {
	c.Require("state")
	c.Bool("offline", false) // a stopped firewalld always gets the permanent change
	state := c.Choice("state", "", "enabled", "disabled", "present", "absent")
	s := firewalld.Setting{
		Zone: c.String("zone"), Absent: state == "disabled" || state == "absent",
		Scope: firewalld.Runtime, Timeout: time.Duration(c.Int("timeout", 0)) * time.Second,
	}
	if c.Bool("permanent", false) {
		if s.Scope = firewalld.Permanent; c.Bool("immediate", false) {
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
		switch s.Kind = firewalld.Kind(strings.ReplaceAll(name, "_", "-")); name {
		case "masquerade", "forward", "icmp_block_inversion":
			s.Absent = s.Absent == c.Bool(name, false)
		case "port_forward":
			s.Kind, s.Values = firewalld.ForwardPort, forwardedPorts(c)
		default:
			s.Values = []string{c.String(name)}
		}
	}
	if s.Kind == "" {
		return nil, manageZone(c, s)
	}
	if state == "present" || state == "absent" {
		c.Invalid("the states present and absent are only for zones; use enabled or disabled")
	}
	_, err := c.Do(s)
	return nil, err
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
	for _, item := range c.List("port_forward") {
		given, _ := item.(*jinja.Dict)
		fields := map[string]string{}
		for name, value := range cmp.Or(given, &jinja.Dict{}).All {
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
