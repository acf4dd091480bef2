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
}

type verb string

const (
	apply    verb = "apply"
	command  verb = "run"
	powerOff verb = "power off" // the broken node, because a command is safe only if it is off
	repair   verb = "repair"    // undo the fault
)

func (a advice) String() string {
	return strings.Join(strings.Fields(string(a.verb)+" "+a.host+" "+a.command), " ")
}

// advice returns what a run's hints and warnings ask for, in their order, except that
// those about a service that is down come first. The pattern repairs matches the hints
// that ask for the fault to be undone.
func (r run) advice(repairs string) (all []advice) {
	var urgent []advice
	for _, e := range r.events {
		text := cmp.Or(e.Hint, e.Warning)
		if e.Result == "skipped" {
			continue
		}
		for line := range strings.Lines(text) {
			found := understand(strings.TrimSpace(line), e.Host, repairs)
			if strings.Contains(e.Error+e.Warning, "service is down") {
				urgent = append(urgent, found...)
			} else if e.Warning == "" {
				all = append(all, found...)
			}
		}
	}
	return append(urgent, all...)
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
		return advice{command, place, script}
	}
	match(`\bon `+where+`, (?:check [^;]*; if it hangs, )?run:? `+what, func(g []string) advice { return on(g[1], g[2]) })
	match(`\brun on `+where+`: `+what, func(g []string) advice { return on(g[1], g[2]) })
	match(`(?:^|; )run ([^:;]+) on (node\d)\b`, func(g []string) advice { return on(g[2], g[1]) })
	match(`\bapply (?:the recipe|again|hapx|vrrp)|use --lock-wait`, func([]string) advice { return advice{verb: apply} })
	match(`\b(?:is|are) (?:really |powered )?off\b|\b(?:power|switch) (?:\S+ )?off\b`, func([]string) advice { return advice{verb: powerOff} })
	if repairs != "" {
		match(repairs, func([]string) advice { return advice{verb: repair} })
	}
	slices.SortStableFunc(found, func(a, b located) int { return a.at - b.at })
	useless := regexp.MustCompile(`^(du|df|date|journalctl|crm_mon|haproxy -c|systemctl status)\b|\b(VOTES|NODE|HOST)\b`)
	var all []advice
	for _, f := range found {
		if !useless.MatchString(f.command) && (f.verb != command || !strings.HasPrefix(line, "unless a cluster change is unfinished")) {
			all = append(all, f.advice)
		}
	}
	return all
}

// A misread hint would be blamed on hrun.
func TestSoakHintsAreUnderstood(t *testing.T) {
	for hint, want := range map[string][]advice{
		"if node1 is off, on node2, run: crm_attribute --name maintenance-mode --delete": {{verb: powerOff}, {command, "node2", "crm_attribute --name maintenance-mode --delete"}},
		"on a node, run: crm_standby --delete --node node1; if it fails, look again":     {{command, "", "crm_standby --delete --node node1"}},
		"fix the cause, then run on a node: crm_resource --cleanup":                      {{command, "", "crm_resource --cleanup"}},
		"on node2, run ip addr del 192.0.2.1/24 dev lo to remove the extra address":      {{command, "node2", "ip addr del 192.0.2.1/24 dev lo"}},
		"run systemctl reload keepalived on node2":                                       {{command, "node2", "systemctl reload keepalived"}},
		"on this node, check its log; if it hangs, run: systemctl restart haproxy":       {{command, "node3", "systemctl restart haproxy"}},
		"on this node, run du -xh / | sort -h | tail to see what uses the space":         {{verb: repair}},
		"nothing was changed; to fix it, apply the recipe that manages it":               {{verb: apply}},
		"run on a remaining node: corosync-quorumtool -e VOTES":                          nil,
	} {
		r := run{events: []event{{Event: labtest.Event{Host: "node3", Hint: hint}}}}
		if got := r.advice(`\bspace\b`); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", hint, got, want)
		}
	}
}
