package keepalived

import (
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// patience is how long a router may take to get its VIPs: enough for a failed
// script to recover and for the others to time out.
const patience = 60 * time.Second

// rolling updates one router at a time, backups first. Each must pass its gate
// before the next starts.
func (r Router) rolling() *recipes.Rolling {
	read := wait.Until{Name: "keepalived has read its configuration", Holds: stale + "! keepalived_stale", Within: patience}
	return &recipes.Rolling{Name: "keepalived " + r.Name, Rank: r.rank(), Gate: append(r.Gate(), read)}
}

// Gate waits until the router runs and, if it is preferred, holds the VIPs.
func (r Router) Gate() []tasks.Task {
	gate := []tasks.Task{wait.Until{Name: "keepalived runs again", Holds: runs, Within: patience}}
	if r.Preferred {
		gate = append(gate, wait.Until{Name: r.addresses() + " is back", Holds: r.holds(), Within: patience})
	}
	return gate
}

// held waits until the router holds its addresses.
func (r Router) held(reload *recipes.Handler) loaded {
	return loaded{
		Until:  wait.Until{Name: "this router holds " + r.addresses(), Holds: r.holds(), Within: patience},
		reload: program.Marker{Name: reload.Name, Action: reload.Action}.Probe(),
	}
}

// loaded waits only if no reload is pending: a new VIP cannot appear before the
// reload, whose gate waits for it instead.
type loaded struct {
	wait.Until
	reload sh.Script
}

// Probe prints "holds" if the reload is pending.
func (l loaded) Probe() sh.Script {
	return "reload=$(\n" + sh.Group(l.reload) + `
) || exit
[ "$reload" != owed ] || { echo holds; exit 0; }
` + l.Until.Probe()
}

const runs sh.Script = `systemctl is-active keepalived`

func (r Router) addresses() string {
	all := make([]string, len(r.VIPs))
	for i, v := range r.VIPs {
		all[i] = v.Addr().String()
	}
	return strings.Join(all, ", ")
}

// here is the script that sets holds to yes or no.
func (r Router) here() sh.Script {
	all := make([]string, len(r.VIPs))
	for i, v := range r.VIPs {
		all[i] = sh.Quote(v.Addr().String())
	}
	return `shown=$(ip -o addr show) || exit 2
holds=yes
for vip in ` + sh.Script(strings.Join(all, " ")) + `; do
	case $shown in *" $vip/"*) ;; *) holds=no ;; esac
done
`
}

// holds does not insist on a router that reaches no backend. If no other does either, it
// may still get the VIPs, so it is given the time of an election.
func (r Router) holds() sh.Script {
	return r.unlessLinkDown() + `for try in 1 2 3 4 5 6 7 last; do
` + r.here() + `if [ $holds = yes ]; then exit 0; fi
` + supervise.State + `
[ "$backends" = ` + supervise.None + ` ] || break
[ $try != last ] || exit 0
sleep 1
done
echo "keepalived is $(systemctl is-active keepalived), and the router does not hold them; its journal may say why"
exit 1`
}

// rank prints "free" where keepalived does not run, 1 where it holds the
// addresses, and otherwise 0.
func (r Router) rank() sh.Script {
	return `systemctl is-active --quiet keepalived
case $? in 0) ;; 3|4) echo free; exit 0 ;; *) exit 2 ;; esac
` + r.here() + `if [ $holds = yes ]; then echo 1; else echo 0; fi`
}
