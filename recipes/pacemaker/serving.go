package pacemaker

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Serving waits until resources are started, and until the node has their
// addresses only if it runs them. Run it on every node, after their files are in
// place: in a cluster that is not split, exactly one node then holds each VIP.
//
// If pacemaker has given up on a resource on this node, or is wrong about its
// state, Serving clears its history here so that pacemaker tries again. Failures
// that pacemaker has recovered from stay on record. The wait ends early if pacemaker
// then gives up on every node. A resource that an
// administrator has stopped is not started, and a copy of a VIP that pacemaker cannot
// have added is not removed; Plan fails instead.
type Serving struct {
	Node      string // the host's name in the cluster
	Resources []Served
	Within    time.Duration // how long to wait; 0 means 90 s
}

// Served is a resource that [Serving] checks.
type Served struct {
	ID       string
	Address  netip.Addr // the VIP that it manages, if any
	Bits     int        // the VIP's prefix length; 0 means any
	NIC      string     // the VIP's interface; while it is down here, this node does not wait for the VIP
	Process  string     // the name of the process that it runs, if any
	Optional bool       // retry it, but do not wait for it to start
}

var (
	_ tasks.Task       = Serving{}
	_ tasks.Questioner = Serving{}
	_ tasks.Sampler    = Serving{}
)

// Validate requires a node and a resource.
func (s Serving) Validate() error {
	if s.Node == "" || len(s.Resources) == 0 {
		return errors.New("a node and at least one resource are required")
	}
	return nil
}

func (Serving) String() string { return "resources are started" }

// Probe prints "started", "absent", or one of "waiting", "failed" and "refused"
// with a reason.
func (s Serving) Probe() sh.Script { return crmmon.Snapshot + " || exit\n" + s.answer() }

// Question implements [tasks.Questioner].
func (s Serving) Question() tasks.Question {
	return tasks.Question{Probe: s.Probe(), Query: crmmon.Snapshot, Answer: s.answer()}
}

func (s Serving) answer() sh.Script { return s.assess() + `printf '%s\n' "$verdict"` }

// Sample simulates resources that start without delay.
func (Serving) Sample() (before, after string) { return "started\n", "started\n" }

// Plan retries and waits. It fails if neither can help.
func (s Serving) Plan(got string) (c tasks.Change, err error) {
	switch word, why, _ := strings.Cut(strings.TrimSpace(got), " "); word {
	case "started":
		return c, nil
	case "absent":
		return c, cib.ErrNotInstalled
	case "refused":
		return c, fmt.Errorf("the service is not healthy: %s", why)
	case "waiting", "failed":
		holds := crmmon.Snapshot + " || exit\n" + s.assess() + s.abandoned() + `echo "${verdict#* }"; [ "$verdict" = started ]`
		poll, err := wait.Until{Name: s.String(), Holds: holds, Within: bound(s.Within)}.Plan("not yet\n")
		c.Found = why
		c.Differ("state", word, "started", s.retry()+poll.Script()+explain)
		return c, err
	}
	return c, fmt.Errorf("the probe printed %q", got)
}

// retry lets the cluster settle first: a resource that is moving needs no help, and
// a start that began with an old file may yet fail.
func (s Serving) retry() sh.Script {
	const settle = "timeout 30 crm_resource --wait >/dev/null 2>&1\n"
	return settle + crmmon.Snapshot + " || exit\n" + s.assess() + `for id in $retry; do
	timeout 70 crm_resource --refresh --resource "$id" --node "$node" || exit
done
[ -z "$retry" ] || ` + settle
}

// explain adds pacemaker's reasons to a failed wait.
const explain sh.Script = ` || {
	timeout 20 crm_mon -1 --inactive --exclude=all --include=nodes,resources,failures,bans >&2
	echo 'the service is not healthy: journalctl -u pacemaker -u corosync on this node shows the cause; fix it, and apply again' >&2
	exit 1
}`
