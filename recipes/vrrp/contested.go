package vrrp

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// contested maintains the list at [liveness.ContestedPath]. Routers with different shared
// settings ignore each other, from the moment that one reloads or reboots until all have.
// The list keeps a backup from taking the VIPs meanwhile, however long that lasts.
type contested struct {
	Config sh.Secret         // the keepalived.conf that the node should have
	Ports  map[string]uint16 // by VIP, one on which the proxy listens
	Over   bool              // remove the list
}

var (
	_ tasks.Questioner = contested{}
	_ tasks.Sampler    = contested{}
)

func (r Recipe) contested(n keepalived.Named) contested {
	text, _ := n.Text(n.Host) // the task that writes the file reports an error
	c := contested{Config: sh.NewSecret(text), Ports: map[string]uint16{}}
	for _, a := range r.VIPs() {
		if ports := health.Ports(a.VIP.Addr(), r.Proxy); len(ports) > 0 {
			c.Ports[a.VIP.Addr().String()] = ports[0]
		}
	}
	return c
}

// contest is the role that precedes a change of the configuration, including that of haproxy.
func (r Recipe) contest(n keepalived.Named) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(r.contested(n))
		return nil
	})
}

const reloadedTask = "all routers run with the same settings"

// reconcile adds the stages that remove the lists, unless a router has missed the change.
func (r Recipe) reconcile(p *recipes.Play, nodes []inventory.Host, routers []keepalived.Named) {
	uncontested := health.Look{Name: "no VIP is contested", Script: "[ ! -s " + liveness.ContestedPath + " ]"}
	reloaded := recipes.Deferred{Name: reloadedTask, Unless: uncontested, From: nodes, Source: standingSource()}
	reloaded.Make = func(answers []recipes.Answer) (made recipes.Resolved, err error) {
		var behind []string
		for i, a := range answers {
			is, want := parseStanding(a.Printed), parseConfig(r.contested(routers[i]).Config.Reveal())
			made.Secrets = append(made.Secrets, is.secrets()...)
			if a.Err != nil || is.pending || len(is.differences(want)) > 0 {
				behind = append(behind, a.Host)
			}
		}
		if len(behind) > 0 {
			var faults health.Faults
			faults.Add("a change is unfinished: "+strings.Join(behind, " and ")+" may still run with the old settings",
				"fix any other failure, and apply the recipe "+strings.TrimSuffix("vrrp@"+r.Instance, "@")+" to this cluster again")
			return made, faults
		}
		made.Task = health.Verdict{Name: reloadedTask}
		return made, nil
	}
	p.StageReadOnly("agreement", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(reloaded)
		return nil
	}))
	p.Stage("election", nodes, of(routers, func(n keepalived.Named) recipes.Role {
		return recipes.RoleFunc(func(h *recipes.Host) error {
			over := r.contested(n)
			over.Over = true
			h.Do(over)
			return nil
		})
	}))
}

func (c contested) String() string {
	if c.Over {
		return "the router takes part in elections"
	}
	return "the VIPs stay in place while shared settings change"
}

// Probe prints the configuration, where haproxy listens, and the list.
func (contested) Probe() sh.Script {
	return `if [ -r ` + configPath + ` ]; then
	` + configSource() + `
fi
if [ -r ` + proxyPath + ` ]; then
	while read -r word address rest; do [ "$word" != bind ] || printf 'bind %s\n' "$address"; done <` + proxyPath + `
fi
if [ -r ` + liveness.ContestedPath + ` ]; then
	echo listed
	while read -r line; do printf 'contested %s\n' "$line"; done <` + liveness.ContestedPath + `
fi`
}

const proxyPath = "/etc/haproxy/haproxy.cfg"

// Question implements [tasks.Questioner].
func (c contested) Question() tasks.Question {
	return tasks.Question{Probe: c.Probe(), Answer: c.Probe()}
}

// Plan lists the VIPs that both the old and the new settings have, or all on a new node,
// which cannot know the settings of the others. With Over, it also foresees the removal of
// a list that is yet to be written, as a saved plan requires.
func (c contested) Plan(got string) (change tasks.Change, err error) {
	exists, listed := slices.Contains(strings.Split(got, "\n"), "listed"), prefixed("contested ", got)
	is, vips := parseStanding(got), slices.Sorted(maps.Keys(c.Ports))
	kept := slices.DeleteFunc(slices.Clone(vips), func(vip string) bool { return !slices.Contains(is.vips, vip) })
	joins := len(kept) == 0 && !strings.Contains(got, "> # Written by hrun")
	differences := is.differences(parseConfig(c.Config.Reveal()))
	if !c.Over && slices.Contains(differences, "unicast setting") {
		change.Warning = warning.ServiceInterruption.Label("keepalived gives the VIPs up when unicast is switched, so nobody holds them for about three advertisement intervals")
	}
	var want []string
	switch {
	case joins:
		want = c.entries(vips, nil)
	case len(differences) > 0:
		want = c.entries(kept, prefixed("bind ", got))
	}
	switch {
	case c.Over && (exists || len(want) > 0):
		change.Differ("change", "unfinished", "finished", sh.Cmd("rm", "-f", liveness.ContestedPath))
	case len(want) == 0 || joins && exists:
	case joins:
		// In a new cluster, nobody has the VIPs, and the election need not wait.
		emptyIfFree := sh.Group(liveness.Yields + "\nyields || : >" + liveness.ContestedPath)
		change.Differ("contested VIPs", "", "any in use", sh.Lines(sh.Cmd("mkdir", "-p", "-m", "755", path.Dir(configPath)), list(want), emptyIfFree))
	default:
		// A resumed run no longer finds the old ports in haproxy.cfg. keepalived needs two
		// failed checks, 2 s apart, to withdraw a backup.
		want = slices.Compact(slices.Sorted(slices.Values(slices.Concat(listed, want))))
		change.Differ("contested VIPs", strings.Join(listed, ", "), strings.Join(want, ", "), list(want)+" && sleep 4")
	}
	return change, nil
}

// entries returns the lines of the list. Until the master has reloaded haproxy, it serves
// the old ports, and its firewall may hide the new ones.
func (c contested) entries(vips, binds []string) (all []string) {
	const enough = 4
	for _, vip := range vips {
		ports := []string{strconv.Itoa(int(c.Ports[vip]))}
		for _, bind := range binds {
			colon := strings.LastIndexByte(bind, ':')
			host, port := strings.Trim(bind[:max(colon, 0)], "[]"), bind[colon+1:]
			_, err := strconv.ParseUint(port, 10, 16)
			if err == nil && slices.Contains([]string{"", "*", "0.0.0.0", "::", vip}, host) && !slices.Contains(ports, port) {
				ports = append(ports, port)
			}
		}
		for _, port := range ports[:min(len(ports), enough)] {
			all = append(all, vip+" "+port)
		}
	}
	return all
}

// prefixed returns the rest of each line that starts with the prefix.
func prefixed(prefix, text string) (all []string) {
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			all = append(all, strings.TrimSpace(rest))
		}
	}
	return all
}

// list writes the list durably, because the new configuration must not reach the disk first.
func list(entries []string) sh.Script {
	const staged = liveness.ContestedPath + ".new"
	return sh.Cmd("printf", append([]string{`%s\n`}, entries...)...) + " >" + staged + " && " +
		sh.Cmd("chmod", "644", staged) + " && " + atomicwrite.Sync + " " + sh.Word(staged) + " && " +
		sh.Cmd("mv", staged, liveness.ContestedPath) + " && " + atomicwrite.Sync + " " + sh.Word(path.Dir(staged))
}

// Sample simulates a new node.
func (c contested) Sample() (before, after string) {
	if c.Over {
		return "listed\n", "configured\n> " + strings.ReplaceAll(c.Config.Reveal(), "\n", "\n> ") + "\n"
	}
	return "", "listed\n"
}
