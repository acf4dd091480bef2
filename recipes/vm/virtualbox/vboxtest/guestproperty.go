package vboxtest

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// tell has the guest additions tell the addresses of the guest, if it has
// booted by now.
func (c *call) tell(m *Machine) {
	guest := c.Guests[m.Name]
	if m.Properties == nil {
		m.Properties = map[string]string{}
	}
	if c.number > 0 && m.asked() <= guest.Delay {
		return
	}
	for i, address := range guest.Addresses {
		m.Properties[fmt.Sprintf("/VirtualBox/GuestInfo/Net/%d/V4/IP", i)] = address
	}
}

// asked counts how often the machine was asked since it was started, while it
// has not told anything.
func (m *Machine) asked() (n int) {
	const key = "/test/asked"
	_, _ = fmt.Sscan(m.Properties[key], &n)
	if _, told := m.Properties["/VirtualBox/GuestInfo/Net/0/V4/IP"]; !told {
		m.Properties[key] = fmt.Sprint(n + 1)
	}
	return n + 1
}

// properties prints what matches, in the form of the version: that of 7.0 is
// another one. A star matches slashes too.
func (c *call) properties(m *Machine, pattern string) error {
	switch {
	case m == nil:
		return errNotFound
	case m.Inaccessible:
		return errDenied
	case m.State == "running" && c.number > 0: // if calls are not counted, a query writes nothing
		c.tell(m)
	}
	flat := func(s string) string { return strings.ReplaceAll(s, "/", ":") }
	for _, name := range slices.Sorted(maps.Keys(m.Properties)) {
		if matches, err := path.Match(flat(pattern), flat(name)); err != nil || !matches {
			continue
		}
		if strings.HasPrefix(c.Version, "7.") {
			c.print("%-38s = '%s'  @ 2026-11-20T13:42:%02d.123Z TRANSIENT, TRANSRESET\n", name, m.Properties[name], c.number%60)
			continue
		}
		c.print("Name: %s, value: %s, timestamp: 1795182162%09d, flags: TRANSIENT, TRANSRESET\n", name, m.Properties[name], c.number)
	}
	return nil
}
