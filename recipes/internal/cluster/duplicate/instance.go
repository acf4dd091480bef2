package duplicate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// instance is a haproxy with its workers.
type instance struct {
	pid        string
	inUnit     bool // it belongs to haproxy.service
	inPIDFile  bool
	usesConfig bool // its arguments name the managed configuration
	sockets    []socket
}

// rank is highest for the managed instance, and 0 for one that cannot be it. The unit counts for more, since a start
// by hand can overwrite the PID file.
func (c Check) rank(i *instance) (rank int) {
	if i.inUnit && !c.Agent {
		rank += 2
	}
	if i.inPIDFile {
		rank++
	}
	return rank
}

// duplicatesAmong returns the instances that compete with the managed one.
func (c Check) duplicatesAmong(listening []*instance) (found duplicates) {
	if len(listening) < 2 {
		return nil
	}
	managed := slices.MaxFunc(listening, func(a, b *instance) int { return c.rank(a) - c.rank(b) })
	if c.rank(managed) == 0 {
		return nil
	}
	for _, other := range listening {
		i := slices.IndexFunc(other.sockets, func(s socket) bool { return managed.competesWith(other, s) })
		if other != managed && i >= 0 {
			found = append(found, duplicate{pid: other.pid, managed: managed.pid, socket: other.sockets[i]})
		}
	}
	return found
}

// competesWith accepts an instance with its own configuration that only takes one address of a wildcard, or
// leaves one: that is a way to run two on purpose.
func (i instance) competesWith(other *instance, theirs socket) bool {
	return slices.ContainsFunc(i.sockets, func(own socket) bool {
		overlap := own.covers(theirs) || theirs.covers(own)
		return overlap && (other.usesConfig || own.isWildcard() == theirs.isWildcard())
	})
}

// socket is a local address as ss(8) prints it, where "*" stands for both IP versions.
type socket struct{ address, port string }

func (s socket) String() string { return s.address + ":" + s.port }

func (s socket) isWildcard() bool {
	return s.address == "*" || s.address == "0.0.0.0" || s.address == "[::]"
}

// covers reports whether the socket can get all clients of another.
func (s socket) covers(other socket) bool {
	if s.port != other.port {
		return false
	}
	isIPv6 := strings.HasPrefix(other.address, "[")
	switch s.address {
	case "*":
		return true
	case "0.0.0.0":
		return !isIPv6 && other.address != "*"
	case "[::]":
		return isIPv6
	}
	return s.address == other.address
}

// parse returns the instances that have a listening socket. The lines come in this order:
//
//	master PID [pidfile] [unit] [config]
//	worker PID PARENT
//	LISTEN RECV-Q SEND-Q LOCAL PEER users:(("NAME",pid=PID,fd=FD),...)
func parse(printed string) ([]*instance, error) {
	var instances []*instance
	byPID := map[string]*instance{}
	user := regexp.MustCompile(`,pid=(\d+),`)
	for line := range strings.Lines(printed) {
		f := strings.Fields(line)
		switch {
		case len(f) >= 2 && f[0] == "master":
			i := &instance{pid: f[1], inUnit: slices.Contains(f, "unit"), inPIDFile: slices.Contains(f, "pidfile"), usesConfig: slices.Contains(f, "config")}
			instances = append(instances, i)
			byPID[i.pid] = i
		case len(f) == 3 && f[0] == "worker":
			byPID[f[1]] = byPID[f[2]]
		case len(f) >= 5 && f[0] == "LISTEN" && strings.Contains(f[3], ":"):
			colon := strings.LastIndexByte(f[3], ':')
			for _, match := range user.FindAllStringSubmatch(line, -1) {
				i := byPID[match[1]]
				if i != nil {
					i.sockets = append(i.sockets, socket{f[3][:colon], f[3][colon+1:]})
				}
			}
		default:
			return nil, fmt.Errorf("the probe printed %q", line)
		}
	}
	return slices.DeleteFunc(instances, func(i *instance) bool { return len(i.sockets) == 0 }), nil
}
