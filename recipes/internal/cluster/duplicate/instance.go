package duplicate

import (
	"net/netip"
	"slices"
	"strconv"
)

// instance is a haproxy with its workers.
type instance struct {
	pid        string
	inUnit     bool // it belongs to haproxy.service
	byAgent    bool // it has the resource agent's arguments
	inherited  bool // it has the environment of some agent for haproxy
	inPIDFile  bool
	usesConfig bool // its arguments name the managed configuration
	sockets    []socket

	mayUseConfig bool // they have a relative path, from a directory that is not known
}

// rank is highest for the managed instance, and 0 for one that cannot be it. The PID file counts least, since a
// start by hand can overwrite it.
func (c Check) rank(i *instance) (rank int) {
	switch {
	case c.Agent == nil && i.inUnit, c.Agent != nil && i.byAgent:
		rank = 4
	case c.Agent != nil && i.inherited:
		rank = 2
	}
	if i.inPIDFile {
		rank++
	}
	return rank
}

// isIndependent reports whether the instance has nothing in common with the managed service but its ports.
func (i instance) isIndependent() bool {
	return !i.usesConfig && !i.inPIDFile && !i.inUnit && !i.inherited
}

// duplicatesAmong returns the instances that compete with the managed one.
func (c Check) duplicatesAmong(listening []*instance) (copies, independent duplicates) {
	if len(listening) < 2 {
		return nil, nil
	}
	managed := slices.MaxFunc(listening, func(a, b *instance) int { return c.rank(a) - c.rank(b) })
	if c.rank(managed) == 0 {
		return nil, nil
	}
	own := c.socketsOf(managed)
	for _, other := range listening {
		i := slices.IndexFunc(other.sockets, func(s socket) bool { return other.competes(s, own) })
		if other == managed || i < 0 {
			continue
		}
		found := duplicate{pid: other.pid, managed: managed.pid, socket: other.sockets[i]}
		if other.isIndependent() {
			independent = append(independent, found)
		} else {
			copies = append(copies, found)
		}
	}
	return copies, independent
}

// socketsOf returns those that the managed instance has once it has loaded its configuration.
func (c Check) socketsOf(managed *instance) (sockets []socket) {
	if c.Next == nil {
		return managed.sockets
	}
	// A host name has no address here, and "::" may include IPv4. On those ports, the present sockets count.
	unclear := map[string]bool{}
	for _, next := range c.Next {
		if next.IsValid() {
			sockets = append(sockets, socketAt(next.String()))
		}
		if !next.IsValid() || next.Addr() == netip.IPv6Unspecified() {
			unclear[strconv.Itoa(int(next.Port()))] = true
		}
	}
	kept := slices.DeleteFunc(slices.Clone(managed.sockets), func(s socket) bool { return !unclear[s.port] })
	return append(sockets, kept...)
}

// competes reports whether one of the instance's sockets takes clients from the managed ones. A wildcard beside a
// single address is a way to run two on purpose, unless both may have the same configuration file.
func (i instance) competes(s socket, managed []socket) bool {
	return slices.ContainsFunc(managed, func(m socket) bool {
		overlap := m.covers(s) || s.covers(m)
		return overlap && (i.usesConfig || i.mayUseConfig || m.isWildcard() == s.isWildcard())
	})
}
