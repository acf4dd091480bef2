package duplicate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// node is what the probe has found.
type node struct {
	unmanaged bool // the node has the VIP, but the resource agent knows no haproxy
	instances []*instance
	count     map[socket]int // of all programs
	hidden    []socket       // those for which ss names no process
}

// parse reads these lines, which come in this order:
//
//	unmanaged
//	master PID [pidfile] [unit] [config] [agent] [ocf]
//	worker PID PARENT
//	LISTEN RECV-Q SEND-Q LOCAL PEER [users:(("NAME",pid=PID,fd=FD),...)]
func parse(printed string) (node, error) {
	n := node{count: map[socket]int{}}
	byPID := map[string]*instance{}
	user := regexp.MustCompile(`,pid=(\d+),`)
	for line := range strings.Lines(printed) {
		f := strings.Fields(line)
		has := func(word string) bool { return slices.Contains(f, word) }
		switch {
		case line == "unmanaged\n":
			n.unmanaged = true
		case len(f) >= 2 && f[0] == "master":
			i := &instance{
				pid: f[1], inUnit: has("unit"), byAgent: has("agent"), inherited: has("ocf"),
				inPIDFile: has("pidfile"), usesConfig: has("config"), mayUseConfig: has("maybe-config"),
			}
			n.instances = append(n.instances, i)
			byPID[i.pid] = i
		case len(f) == 3 && f[0] == "worker":
			byPID[f[1]] = byPID[f[2]]
		case len(f) >= 5 && f[0] == "LISTEN" && strings.Contains(f[3], ":"):
			s, users := socketAt(f[3]), user.FindAllStringSubmatch(line, -1)
			n.count[s]++
			if len(users) == 0 {
				n.hidden = append(n.hidden, s)
			}
			for _, match := range users {
				owner := byPID[match[1]]
				if owner != nil {
					owner.sockets = append(owner.sockets, s)
				}
			}
		default:
			return node{}, fmt.Errorf("the probe printed %q", line)
		}
	}
	return n, nil
}

func (n node) listening() []*instance {
	return slices.DeleteFunc(slices.Clone(n.instances), func(i *instance) bool { return len(i.sockets) == 0 })
}

// sharesHiddenSocket reports whether a socket of an unknown program has the same address as another.
func (n node) sharesHiddenSocket() bool {
	return slices.ContainsFunc(n.hidden, func(s socket) bool { return n.count[s] > 1 })
}
