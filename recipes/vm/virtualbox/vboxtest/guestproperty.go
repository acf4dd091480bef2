package vboxtest

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

const (
	network = "/VirtualBox/GuestInfo/Net/"
	asked   = "/test/asked" // how often the machine was queried without a result during this boot
)

// tell has the guest additions report the guest's addresses, if it has booted by now.
func (c *call) tell(m *Machine) {
	guest := c.Guests[m.Name]
	if n := number(m.Properties[asked]); c.number > 0 && n < guest.Delay {
		m.Properties = with(m.Properties, asked, strconv.Itoa(n+1))
		return
	}
	for i, address := range guest.Addresses {
		m.Properties = with(m.Properties, fmt.Sprintf("%s%d/V4/IP", network, i), address)
		m.Properties[network+"Count"] = strconv.Itoa(i + 1)
	}
}

// properties prints what matches, in the form of the version: that of 7.0 is
// another one. A star matches slashes too.
func (c *call) properties(m *Machine, pattern string) error {
	switch {
	case m == nil:
		return errNotFound
	case m.Inaccessible:
		return errLimited
	case c.number == 0: // if calls are not counted, a query writes nothing
		m = &Machine{Name: m.Name, State: m.State, Properties: maps.Clone(m.Properties)}
	}
	if m.State == "running" {
		c.tell(m)
	}
	flat := func(s string) string { return strings.ReplaceAll(s, "/", ":") }
	for _, name := range slices.Sorted(maps.Keys(m.Properties)) {
		if matches, err := path.Match(flat(pattern), flat(name)); err != nil || !matches {
			continue
		}
		if strings.HasPrefix(c.Version, "7.") {
			c.print("%-38s = '%s' @ 2026-11-20T13:42:%02d.123Z\n", name, m.Properties[name], c.number%60)
			continue
		}
		c.print("Name: %s, value: %s, timestamp: 1795182162%09d, flags: \n", name, m.Properties[name], c.number)
	}
	return nil
}

func (m *Machine) deleteProperty(name string) error {
	if m == nil {
		return errNotFound
	}
	delete(m.Properties, name)
	return nil
}
