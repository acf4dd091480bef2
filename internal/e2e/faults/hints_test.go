//go:build soak

package faults_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// advice is something that a hint asks for.
type advice struct {
	verb    verb
	host    string // empty for any node
	command string
	ifOff   bool // the command is safe only if the missing node is off
}

type verb string

const (
	apply   verb = "apply"
	command verb = "run"
	repair  verb = "repair" // undo the fault
)

func (a advice) String() string {
	return strings.Join(strings.Fields(string(a.verb)+" "+a.host+" "+a.command), " ")
}

// advice returns what a run's hints ask for, in their order, except that urgent ones come
// first. The pattern repairs matches the hints that ask for the fault to be undone.
func (r run) advice(repairs string) []advice {
	all := r.urgent(repairs)
	for _, e := range r.events {
		if e.Result != "skipped" {
			for line := range strings.Lines(e.Hint) {
				all = append(all, understand(line, e.Host, repairs)...)
			}
		}
	}
	return all
}

// urgent returns the advice of the errors and warnings that say the service is at stake.
func (r run) urgent(repairs string) (all []advice) {
	atStake := regexp.MustCompile(`the service (is down|may be down|cannot fail over)|more than one node holds the VIP`)
	for _, e := range r.events {
		if atStake.MatchString(e.Error + e.Warning) {
			for line := range strings.Lines(cmp.Or(e.Hint, e.Warning)) {
				all = append(all, understand(line, e.Host, repairs)...)
			}
		}
	}
	return all
}

// understand reads one line of a hint about a host, without any knowledge of clusters.
// It leaves out commands that only show something, and those with a placeholder.
func understand(line, host, repairs string) []advice {
	const (
		where = `(node\d|busybox|(?:a|any|one|this|that|another|a remaining) node)`
		what  = `(.+?)(?:; (?:if|then|otherwise|until|on|or|and|it)\b|, (?:then|and|or|which) | \([a-z]+ | to [a-z]+ |$)`
	)
	type located struct {
		at int
		advice
	}
	var found []located
	line = strings.TrimSpace(line)
	match := func(pattern string, read func(groups []string) advice) {
		re := regexp.MustCompile(pattern)
		for _, at := range re.FindAllStringIndex(line, -1) {
			found = append(found, located{at[0], read(re.FindStringSubmatch(line[at[0]:]))})
		}
	}
	on := func(place, script string) advice {
		switch {
		case place == "this node" || place == "that node":
			place = host
		case strings.HasSuffix(place, " node"):
			place = ""
		}
		return advice{verb: command, host: place, command: script}
	}
	match(`\bon `+where+`, (?:check [^;]*; if it hangs, )?run:? `+what, func(g []string) advice { return on(g[1], g[2]) })
	match(`\brun on `+where+`: `+what, func(g []string) advice { return on(g[1], g[2]) })
	match(`(?:^|; )run ([^:;]+) on (node\d)\b`, func(g []string) advice { return on(g[2], g[1]) })
	if !strings.Contains(line, " back and apply") {
		match(`\bapply (?:the recipe|again|hapx|vrrp)|use --lock-wait`, func([]string) advice { return advice{verb: apply} })
	}
	if repairs != "" {
		match(repairs, func([]string) advice { return advice{verb: repair} })
	}
	slices.SortStableFunc(found, func(a, b located) int { return a.at - b.at })
	useless := regexp.MustCompile(`^(du|df|date|journalctl|crm_mon|ss|haproxy -c|systemctl status)\b|\b(VOTES|NODE|HOST)\b`)
	off := regexp.MustCompile(`\b(is|are|stays?) (really |powered )?off\b|\b(power|switch) (\S+ )?off\b`)
	var all []advice
	for _, f := range found {
		if f.verb == command {
			if useless.MatchString(f.command) || strings.HasPrefix(line, "unless a cluster change is unfinished") ||
				repairs != "" && regexp.MustCompile(repairs).MatchString(f.command) {
				continue
			}
			f.ifOff = off.MatchString(line[:f.at])
		}
		all = append(all, f.advice)
	}
	return all
}

// A misread hint would be blamed on hrun.
func TestSoakHintsAreUnderstood(t *testing.T) {
	runs := func(host, script string) []advice { return []advice{{verb: command, host: host, command: script}} }
	for hint, want := range map[string][]advice{
		"bring node1 back and apply again; if node1 stays off, on node2, run: a && b": {{command, "node2", "a && b", true}},
		"on a node, run: crm_standby --delete --node node1; if it fails, look again":  runs("", "crm_standby --delete --node node1"),
		"fix the cause, then run on a node: crm_resource --cleanup":                   runs("", "crm_resource --cleanup"),
		"on node2, run ip addr del 192.0.2.1/24 dev lo to remove the extra address":   runs("node2", "ip addr del 192.0.2.1/24 dev lo"),
		"run systemctl reload keepalived on node2":                                    runs("node2", "systemctl reload keepalived"),
		"on this node, check its log; if it hangs, run: systemctl restart haproxy":    runs("node3", "systemctl restart haproxy"),
		"on this node, run du -xh / | sort -h | tail to see what uses the space":      {{verb: repair}},
		"on node1, run: ip link set eth1 up":                                          {{verb: repair}},
		"nothing was changed; to fix it, apply the recipe that manages it":            {{verb: apply}},
		"run on a remaining node: corosync-quorumtool -e VOTES":                       nil,
	} {
		r := run{events: []event{{Event: labtest.Event{Host: "node3", Hint: hint + "\n"}}}}
		if got := r.advice(`\bspace\b|ip link set \S+ up`); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", hint, got, want)
		}
	}
}
