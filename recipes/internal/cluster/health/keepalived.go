package health

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/supervise"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TakesPart checks that keepalived participates in the named virtual router, and that
// its scripts pass. It reads keepalived's journal since its last start.
func TakesPart(name string) Look {
	return Look{
		Name: "keepalived takes part",
		Script: `systemctl is-active --quiet keepalived
case $? in 0) ;; 3|4) echo 'keepalived does not run'; exit 1 ;; *) exit 2 ;; esac
` + supervise.Frozen + `
if frozen; then echo 'keepalived has been stopped by a signal: it receives no advertisements and cannot release the VIP'; exit 1; fi
` + liveness.Yields + `
if yields; then echo 'a change is unfinished, so this node stays out of the election while another serves the VIPs'; exit 1; fi
invocation=$(systemctl show --property=InvocationID --value keepalived) || exit 2
log=$(journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$invocation") || exit 2
printf '%s\n' "$log" | ` + sh.Cmd("awk", "-v", "instance=("+name+")", lastState),
		Remedy: "on this node, check journalctl -u keepalived and systemctl status keepalived haproxy",
	}
}

// lastState is an awk program that judges keepalived's log. A router that starts in
// FAULT says so in lower case, or only logs the failed script. A reload repeats the
// results of the scripts that remain. Backends have checks of their own.
const lastState = `index($0, instance) == 1 && tolower($2 " " $4) == "entering state" { state = $3 }
$1 == "Reloading" { split("", fails) }
/^VRRP_Script[(]/ && !/^VRRP_Script[(]` + supervise.ScriptPrefix + `backends/ && $2 ~ /^(failed|timed_out|succeeded|considered)$/ {
	script = substr($1, 13, length($1) - 13)
	if (!seen[script]++) scripts[++count] = script
	fails[script] = $2 != "succeeded" && $3 != "successful"
}
END {
	for (i = 1; i <= count; i++) if (fails[scripts[i]]) failed = failed scripts[i] " "
	if (failed != "") failed = ": the script " failed "fails"
	if (state == "FAULT") print "keepalived is in the state FAULT and will not claim the VIP" failed
	else if (failed != "") print "keepalived considers this node unhealthy" failed
	else { print (state == "" ? "its journal does not show its state" : state); exit 0 }
	exit 1
}`

// Router is [TakesPart] with the remedy that suits the cause.
type Router struct {
	Look
	Host string
}

// Plan fails unless keepalived takes part.
func (r Router) Plan(got string) (tasks.Change, error) {
	switch run := "on " + r.Host + ", run: systemctl "; {
	case strings.Contains(got, "does not run"):
		r.Remedy = run + "start keepalived"
	case strings.Contains(got, "stopped by a signal"):
		r.Remedy = run + "restart keepalived"
	case strings.Contains(got, "a change is unfinished"):
		r.Remedy = "apply the recipe vrrp to this cluster, which finishes the change"
	case strings.Contains(got, " haproxy "):
		r.Remedy = run + "restart haproxy"
	case strings.Contains(got, " gateway "):
		r.Remedy = "repair the route from " + r.Host + " to the gateway"
	default:
		r.Remedy = "fix the interface or the script that journalctl -u keepalived on " + r.Host + " names"
	}
	return r.Look.Plan(got)
}

// Spare is like [Router], but only warns, because an administrator may keep a node out
// of service on purpose.
type Spare struct{ Router }

// Probe allows for the FAULT state in which keepalived starts, until its scripts pass.
func (s Spare) Probe() sh.Script {
	return `for try in 1 2 3 4 5 6 7; do
	[ $try = 1 ] || sleep 1
	state=$(
` + s.Router.Probe() + `
) || exit
	case $state in 'wrong keepalived is in the state'*|'wrong keepalived considers'*) ;; *) break ;; esac
done
printf '%s\n' "$state"`
}

// Plan leaves a stopped keepalived to the task that starts it.
func (s Spare) Plan(got string) (c tasks.Change, err error) {
	_, err = s.Router.Plan(got)
	faults, found := errors.AsType[Faults](err)
	if !found {
		return c, err
	}
	if !strings.Contains(got, "does not run") {
		c.Warning = warning.NoStandby.Label("the VIPs cannot fail over to " + s.Host + ": " + faults.Error() + "; " + faults.Hint())
	}
	return c, nil
}

// Sample simulates a router that takes part.
func (r Router) Sample() (before, after string) { return r.Look.Sample() }

// Sample simulates a router that could take over.
func (s Spare) Sample() (before, after string) { return s.Router.Sample() }
