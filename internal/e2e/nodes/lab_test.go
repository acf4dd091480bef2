//go:build soak

// Package nodes_test tries clusters of hapx with more than two nodes on real
// ones: how nodes come and go, what a cut link does, and how nodes are fenced.
package nodes_test

import (
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// trial is the lab, a bastion and five machines, of which some are nodes.
type trial struct {
	*labtest.Lab
	fencing string // if set, [trial.nodes] adds it to the parameters of pacemaker
}

const all = 5

// start creates the machines, with the first two in the group hapx.
func start(t *testing.T) trial {
	return trial{Lab: labtest.Start(t, "../../../examples/hapx.yaml",
		"        hapx-node01:\n          hrun_address: 192.168.4.21/27\n        hapx-node02:\n          hrun_address: 192.168.4.22/27\n      vars:\n        hrun_via: busybox\n\n",
		groups(name(1), name(2))[len("    hapx:\n      hosts:\n"):],
		"        bastions:\n        hapx:\n", "        bastions:\n        hapx:\n        spares:\n")}
}

func name(i int) string { return fmt.Sprintf("hapx-node%02d", i) }

// hosts are the lines of an inventory for machines.
func hosts(names []string) string {
	var lines strings.Builder
	for _, n := range names {
		fmt.Fprintf(&lines, "        %s: {hrun_address: 192.168.4.2%s/27}\n", n, n[len(n)-1:])
	}
	return lines.String()
}

// groups returns the inventory's nodes, and the spares: machines that are not nodes yet.
func groups(nodes ...string) string {
	var spares []string
	for i := range all {
		if n := name(i + 1); !slices.Contains(nodes, n) {
			spares = append(spares, n)
		}
	}
	text := "    hapx:\n      hosts:\n" + hosts(nodes) + "      vars: {hrun_via: busybox}\n"
	if len(spares) > 0 {
		text += "    spares:\n      hosts:\n" + hosts(spares) + "      vars: {hrun_via: busybox}\n"
	} else {
		text += "    spares: {}\n"
	}
	return text + "\n"
}

var described = regexp.MustCompile(`(?s)    hapx:\n      hosts:\n.*?\n\n`)

// nodes makes these machines, in that order, the group hapx, and further lines
// the last parameters of the recipe.
func (l trial) nodes(t *testing.T, nodes []string, lines ...string) {
	t.Helper()
	text, err := os.ReadFile(l.Inventory)
	if err != nil {
		t.Fatal(err)
	}
	own, _, _ := strings.Cut(described.ReplaceAllLiteralString(string(text), groups(nodes...)), "      #trial\n")
	own += "      #trial\n"
	if l.fencing != "" {
		const pacemaker = "pacemaker: {"
		if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, pacemaker) }); i >= 0 {
			lines[i] = pacemaker + l.fencing + ", " + lines[i][len(pacemaker):]
		} else {
			lines = append(lines, pacemaker+l.fencing+"}")
		}
	}
	for _, line := range lines {
		own += "      " + line + "\n"
	}
	if err := os.WriteFile(l.Inventory, []byte(own), 0o600); err != nil {
		t.Fatal(err)
	}
}

// killed applies hapx, and kills the run at the first change of a task whose name contains the text.
func (l trial) killed(t *testing.T, at string) {
	t.Helper()
	come := func(e labtest.Event) bool { return e.Worked() && strings.Contains(e.Task, at) }
	if failed := labtest.With(l.Interrupt(t, come, labtest.Kill(0), "hapx"), "failed"); len(failed) > 0 {
		t.Errorf("before it was killed at %q, these failed: %q", at, failed)
	}
}

// crash ends a machine as a power failure would: nothing of it gets to say
// anything any more.
func (l trial) crash(t *testing.T, machine string) {
	t.Helper()
	if !l.control(machine, "cgroup.kill", "1") {
		t.Fatalf("%s does not run", machine)
	}
}

// control writes to a file of a machine's cgroup, and reports whether there is one.
func (l trial) control(machine, file, value string) bool {
	return slices.ContainsFunc([]string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified"}, func(root string) bool {
		return os.WriteFile(root+"/hrun/"+l.Name+"/machine/"+machine+"/"+file, []byte(value), 0) == nil
	})
}

// nic is the machines' interface.
const nic = "enp0s3.41"

// ip runs ip in the network of a machine, which need not be reachable.
func (l trial) ip(t *testing.T, machine, args string) {
	t.Helper()
	if out, err := l.InNetwork(machine, "ip", strings.Fields(args)...).CombinedOutput(); err != nil {
		t.Fatalf("%s: ip %s: %v\n%s", machine, args, err, out)
	}
}

// holders returns those of the machines that have an address.
func (l trial) holders(t *testing.T, address string, machines ...string) (have []string) {
	t.Helper()
	for _, m := range machines {
		all, err := l.Addresses(m)
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(all, func(p netip.Prefix) bool { return p.Addr().String() == address }) {
			have = append(have, m)
		}
	}
	return have
}

// active returns the node that runs the proxy, as another one says.
func (l trial) active(t *testing.T, ask string) string {
	t.Helper()
	where := l.Eventually(t, ask, "crm_resource --resource haproxy-resource --locate | grep 'running on'")
	return strings.Fields(where[strings.Index(where, "running on:"):])[2]
}

// settled checks that nothing is left to do, by check and by a second run.
func (l trial) settled(t *testing.T) {
	t.Helper()
	for _, args := range [][]string{{"apply", "hapx", "--check", "--exit-code"}, {"apply", "hapx", "--assert-idempotent"}} {
		if out, errs, code := l.Run(t, args...); code != 0 {
			t.Errorf("%q: exit %d\n%s%s", args, code, out, errs)
		}
	}
}
