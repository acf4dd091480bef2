package verify

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// availability says whether the service is up and can fail over. It comes first,
// because one cause can have a dozen findings.
func (r Recipe) availability(p *recipes.Play) {
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil || len(nodes) == 0 {
		return // the other stages report it
	}
	r = r.WithDefaults()
	check := recipes.Deferred{Name: availability.Task, From: nodes, Source: r.fitnessSource()}
	check.Make = func(answers []recipes.Answer) (recipes.Resolved, error) {
		return recipes.Resolved{Task: health.Verdict{Name: availability.Task, Faults: r.judgeAvailability(answers)}}, nil
	}
	p.Stage("availability", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(check)
		return nil
	}))
}

// fitnessSource prints the input of fitnessOf.
func (r Recipe) fitnessSource() sh.Script {
	return `shown=$(` + sh.Cmd("ip", "-o", "addr", "show", "to", r.VIP.Addr().String()) + `) || exit
if [ -n "$shown" ]; then
	echo holds
	` + liveness.Serves + ` || echo 'no proxy'
fi
` + supervise.State + `
echo "backends $backends"
` + Fit(r.Router.Name).Probe()
}

// fitness is what a node can do for clients.
type fitness struct {
	host           string
	unknown, holds bool
	serves         health.Fault // why it does not, or would not, serve clients
	takesPart      health.Fault // why it could not take the VIP or hand it over
}

func (r Recipe) fitnessOf(a recipes.Answer) fitness {
	if a.Err != nil {
		return fitness{host: a.Host, unknown: true, takesPart: health.Fault{What: a.Host + " could not be checked", Remedy: "bring " + a.Host + " back"}}
	}
	lines := strings.Split(strings.TrimSpace(a.Printed), "\n")
	f := fitness{host: a.Host, holds: slices.Contains(lines, "holds")}
	cutOff := slices.Contains(lines, "backends "+supervise.Lost) || slices.Contains(lines, "backends "+supervise.None)
	switch {
	case slices.Contains(lines, "no proxy"):
		f.serves = health.Fault{What: "haproxy is stopped or frozen on " + a.Host, Remedy: r.apply()}
	case cutOff && r.Verify.Backends != "none":
		f.serves = health.Fault{What: a.Host + " reaches no backend", Remedy: "start the backends, or repair the route from " + a.Host + " to them"}
	}
	if why, unfit := strings.CutPrefix(lines[len(lines)-1], "wrong "); unfit {
		f.takesPart = health.Fault{What: "on " + a.Host + ", " + why, Remedy: "the findings below give the cause; if there is none, " + r.apply()}
	}
	return f
}

func (r Recipe) apply() string {
	return "apply the recipe " + strings.TrimSuffix("vrrp@"+r.Instance, "@") + " to this cluster"
}

// judgeAvailability returns the main reason why the service is down or cannot fail over.
func (r Recipe) judgeAvailability(answers []recipes.Answer) (faults health.Faults) {
	var holder fitness
	var holders, unknown []string
	var obstacles health.Faults // one for each node that could not take over
	for _, a := range answers {
		f := r.fitnessOf(a)
		if f.unknown {
			unknown = append(unknown, f.host)
		}
		switch {
		case f.holds:
			holder, holders = f, append(holders, f.host)
		case f.takesPart.What != "":
			obstacles = append(obstacles, f.takesPart)
		case f.serves.What != "":
			obstacles = append(obstacles, f.serves)
		}
	}
	vip, causes := r.VIP.Addr().String(), "the findings below give the cause; if there is none, "+r.apply()
	switch {
	case len(unknown) == len(answers): // as the other checks say
	case len(holders) > 1:
		faults.Add("the service is unreliable: "+strings.Join(holders, " and ")+" hold "+vip, causes)
	case len(holders) == 0 && len(unknown) > 0:
		faults.Add("the service may be down: "+strings.Join(unknown, " and ")+" could not be checked, and no other node holds "+vip, causes)
	case len(holders) == 0:
		faults.Add("the service is down: no node holds "+vip, causes)
	case holder.serves.What != "":
		faults.Add("the service is down: "+holder.serves.What, holder.serves.Remedy)
	case len(obstacles) == len(answers)-1:
		faults.Add("the service cannot fail over: "+obstacles.Error(), obstacles.Hint())
	}
	return faults
}
