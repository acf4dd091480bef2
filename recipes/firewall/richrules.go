package firewall

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// richRules makes Rules the only rules of their priority in a running firewalld, now
// and permanently. It never reloads firewalld, which would drop the runtime rules of
// other programs.
type richRules struct {
	Name     string
	Priority string
	Rules    []string // in the syntax of firewalld.richlanguage(5), without "rule" and the priority
	Shared   bool     // keep other rules of this priority
	Required bool     // fail if firewalld is not running
	Warning  string   // shown if rules are added
}

var (
	_ tasks.Sampler    = richRules{}
	_ tasks.Questioner = richRules{}
)

// allow returns the rules that accept the traffic from each network.
func allow(networks []netip.Prefix, traffic string) []string {
	var rules []string
	for _, network := range networks {
		family := "ipv4"
		if network.Addr().Is6() {
			family = "ipv6"
		}
		rules = append(rules, fmt.Sprintf("family=%q source address=%q %s accept", family, network, traffic))
	}
	return rules
}

func toPort(port, protocol string) string {
	return fmt.Sprintf("port port=%q protocol=%q", port, protocol)
}

func (r richRules) String() string { return r.Name }

// Probe prints nothing if firewalld is not running. Otherwise it prints the default
// zone, all zones, "== permanent", and all zones as they are after a reload.
func (richRules) Probe() sh.Script {
	return `command -v firewall-cmd >/dev/null && systemctl is-active --quiet firewalld || exit 0
firewall-cmd --get-default-zone && firewall-cmd --list-all-zones && echo == permanent && firewall-cmd --permanent --list-all-zones`
}

// Question saves the probe's process on hosts without firewalld.
func (r richRules) Question() tasks.Question {
	return tasks.Question{Probe: r.Probe(), Answer: "! command -v firewall-cmd >/dev/null"}
}

// Plan has one step for the runtime configuration and one for the permanent one.
func (r richRules) Plan(got string) (c tasks.Change, err error) {
	if got == "" {
		if r.Required {
			return c, errors.New("firewalld is not running: start it, or remove firewalld: true from the parameter firewall")
		}
		return c, nil
	}
	defaultZone, rest, _ := strings.Cut(got, "\n")
	now, permanent, found := strings.Cut(rest, "== permanent\n")
	if !found {
		return c, fmt.Errorf("the probe printed %q", got)
	}
	running, saved := parseZones(now), parseZones(permanent)
	wanted := map[string][]string{}
	for _, z := range slices.Concat(running, saved) {
		if z.needsRules(defaultZone) && wanted[z.name] == nil {
			for _, rule := range r.Rules {
				wanted[z.name] = append(wanted[z.name], "rule "+r.Priority+" "+rule)
			}
		}
	}
	r.compare(&c, "now", "firewall-cmd", running, wanted)
	closesVRRP := !c.Empty() && strings.Contains(c.Steps[0].Was, vrrp)
	r.compare(&c, "at boot", "firewall-cmd --permanent", saved, wanted)
	if closesVRRP {
		last := &c.Steps[len(c.Steps)-1]
		last.Do = sh.Lines(last.Do, awaitElection)
	}
	return c, nil
}

// awaitElection waits until a backup that no longer hears its master has taken the VIPs, so that later checks see
// that. It takes less than four advertisement intervals; see Master_Down_Interval in RFC 5798.
const awaitElection sh.Script = `{ [ ! -r ` + keepalivedConfig + ` ] ||
	sleep "$(awk '$1 == "advert_int" && $2 > longest { longest = $2 } END { print int(4 * longest) + 1 }' ` + keepalivedConfig + `)"; }`

const keepalivedConfig = "/etc/keepalived/keepalived.conf"

// compare adds new rules before it removes old ones, so that no packet is lost.
func (r richRules) compare(c *tasks.Change, field string, command sh.Script, zones []zone, wanted map[string][]string) {
	var was, want strings.Builder
	var do []sh.Script
	change := func(shown *strings.Builder, zone, option string, rules []string) {
		var args []string
		for _, rule := range rules {
			fmt.Fprintf(shown, "%s: %s\n", zone, rule)
			args = append(args, option+"="+rule)
		}
		if args != nil {
			do = append(do, command+" "+sh.Cmd("--zone="+zone, args...))
		}
	}
	for _, z := range zones {
		own := slices.DeleteFunc(slices.Clone(z.rules), func(rule string) bool { return !strings.Contains(rule, r.Priority) })
		change(&want, z.name, "--add-rich-rule", except(wanted[z.name], own))
		if !r.Shared {
			change(&was, z.name, "--remove-rich-rule", except(own, wanted[z.name]))
		}
	}
	if want.Len() > 0 {
		// The field keeps its wording, because it is part of the digests of saved plans.
		c.Warning = warning.FirewalldClients.Label(strings.Replace(r.Warning, "set firewall: {firewalld: true, clients: [NETWORK]}", "set firewall.clients", 1))
	}
	c.Differ(field, was.String(), want.String(), sh.Lines(do...))
}

// except returns the distinct rules that are not among the others, in whatever order
// firewalld prints their words.
func except(rules, others []string) (left []string) {
	key := func(rule string) string { return strings.Join(slices.Sorted(strings.FieldsSeq(rule)), " ") }
	seen := map[string]bool{}
	for _, rule := range others {
		seen[key(rule)] = true
	}
	for _, rule := range rules {
		if !seen[key(rule)] {
			seen[key(rule)], left = true, append(left, rule)
		}
	}
	return left
}

// Sample is a host without firewalld, unless that is required.
func (r richRules) Sample() (before, after string) {
	if !r.Required {
		return "", ""
	}
	open := "public\n"
	for _, rule := range r.Rules {
		open += "\trule " + r.Priority + " " + rule + "\n"
	}
	return "public\npublic\n== permanent\npublic\n", "public\n" + open + "== permanent\n" + open
}
