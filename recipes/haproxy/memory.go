package haproxy

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	// idleKiB is less than two sockets and haproxy's own records take, so that no limit
	// is refused that a node could reach.
	idleKiB = 4

	// anyNode is a number of connections that needs no check.
	anyNode = 16384
)

// connectionLimit returns the global maxconn, or 0 if there is none.
func connectionLimit(sections []proxyconf.Section) (limit int64) {
	for _, s := range sections {
		if lines := s.Lines["maxconn"]; s.Kind == "global" && len(lines) > 0 {
			limit, _ = strconv.ParseInt(lines[len(lines)-1][0], 10, 64) // only haproxy can expand a variable
		}
	}
	return limit
}

// affordable checks that a node's memory can hold that many connections. "haproxy -c"
// accepts any number, and a starting haproxy then allocates its tables for all of them.
type affordable struct{ Connections int64 }

var (
	_ tasks.Questioner = affordable{}
	_ tasks.Sampler    = affordable{}
)

func (affordable) String() string { return "memory for haproxy's connections" }

// Probe prints the machine's memory in KiB, and a container's limit in bytes.
func (affordable) Probe() sh.Script {
	return `read -r _ memory_total _ </proc/meminfo || exit
{ read -r memory_limit </sys/fs/cgroup/memory.max; } 2>/dev/null || memory_limit=max
echo "$memory_total $memory_limit"`
}

// Question implements [tasks.Questioner].
func (a affordable) Question() tasks.Question {
	return tasks.Question{Probe: a.Probe(), Answer: a.Probe()}
}

// Plan fails if the connections would not fit even while they are idle.
func (a affordable) Plan(got string) (c tasks.Change, err error) {
	total, limit, _ := strings.Cut(strings.TrimSpace(got), " ")
	kib, err := strconv.ParseInt(total, 10, 64)
	if err != nil {
		return c, fmt.Errorf("the probe printed %q, want the size of the memory", got)
	}
	if bytes, err := strconv.ParseInt(limit, 10, 64); err == nil {
		kib = min(kib, bytes/1024)
	}
	if a.Connections <= kib/idleKiB {
		return c, nil
	}
	const busyKiB = 40 // with two buffers
	return c, hinted{
		fmt.Errorf("this node's %d MiB of memory cannot hold %d connections", kib/1024, a.Connections),
		fmt.Sprintf("lower proxy.max_connections, or the global maxconn in your own text: at most %d idle connections fit, or about %d busy ones",
			kib/idleKiB, kib/busyKiB),
	}
}

// Sample simulates a host with 1 TiB.
func (affordable) Sample() (before, after string) { return "1073741824 max\n", "1073741824 max\n" }
