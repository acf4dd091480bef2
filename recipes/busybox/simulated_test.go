package busybox_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/busybox"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

const documents = `
all:
  children:
    hypervisors: {hosts: {localhost: {ansible_connection: local}}}
    machines:
      children:
        bastions: {hosts: {busybox: {hrun_address: 192.168.4.30/27}}}
        hapx:
          hosts:
            hapx-node01: {hrun_address: 192.168.4.21/27}
            hapx-node02: {hrun_address: 192.168.4.22/27}
          vars: {hrun_via: busybox}
      vars: {ansible_user: debian, hrun_ssh_ca: ssh-ca}
    others: {hosts: {gate: {hrun_address: 192.168.4.1/27, hrun_via: busybox, ansible_user: admin, hrun_ssh_ca: ssh-ca}}}
`

// parameters are those of the documents, as far as they have a say.
func parameters() busybox.Parameters {
	return busybox.Parameters{
		Names: map[string]netip.Addr{"dns-01": netip.MustParseAddr("192.168.4.1"), "kube-mast01": netip.MustParseAddr("192.168.1.21")},
		DHCP: busybox.DHCP{
			From: netip.MustParseAddr("192.168.4.10"), To: netip.MustParseAddr("192.168.4.19"),
			Leases: []busybox.Lease{{MAC: "08:00:27:00:41:15", Name: "hapx-node01"}},
		},
		Forward: true,
		Routes: []busybox.Route{{
			To: netip.MustParsePrefix("192.168.4.0/27"), Via: netip.MustParseAddr("192.168.4.57"), Dev: "vboxnet0",
		}},
	}
}

func TestSimulatedBastion(t *testing.T) {
	play := recipestest.Build(t, recipestest.Inventory(t, documents), busybox.Recipe{Parameters: parameters()})
	world := recipestest.Simulate(t, play)
	recipestest.Golden(t, "new.txt", withoutTime(world.Apply()))
	if left := world.Check(); left != "" {
		t.Errorf("a second run would do:\n%s", left)
	}
}

// withoutTime leaves out when a certificate counts, which is new each time.
func withoutTime(text string) string {
	var kept []string
	for line := range strings.Lines(text) {
		if !strings.Contains(line, "+from ") && !strings.Contains(line, "+until ") {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "")
}

// A further machine is a restart of the name server, and nothing else happens.
func TestSimulatedChange(t *testing.T) {
	before := recipestest.Build(t, recipestest.Inventory(t, documents), busybox.Recipe{Parameters: parameters()})
	more := parameters()
	more.Names["kube-mast02"] = netip.MustParseAddr("192.168.1.22")
	after := recipestest.Build(t, recipestest.Inventory(t, documents), busybox.Recipe{Parameters: more})
	recipestest.Golden(t, "changed.txt", recipestest.SimulateAfter(t, before, after).Apply())
}

func TestSimulatedDown(t *testing.T) {
	inv := recipestest.Inventory(t, documents)
	down := recipestest.Build(t, inv, busybox.Down{Parameters: parameters()})
	if len(down.Stages) != 1 || down.Stages[0].Hosts[0].Name != "localhost" ||
		recipestest.Outline(down.Stages[0].Hosts[0]) != "route to 192.168.4.0/27 via 192.168.4.57 on vboxnet0\n" {
		t.Errorf("it does %v", down.Stages)
	}
	if none := recipestest.Build(t, inv, busybox.Down{}); len(none.Stages) != 1 || len(none.Stages[0].Hosts[0].Work) != 0 {
		t.Errorf("without routes it does %v", none.Stages)
	}
}

// A bastion without an authority has names, and no keys.
func TestWithoutAuthority(t *testing.T) {
	inv := recipestest.Inventory(t, "bastions: {hosts: {busybox: {hrun_address: 192.168.4.30/27}}}")
	play, err := recipes.Build(inv, nil, busybox.Recipe{})
	if err != nil {
		t.Fatal(err)
	}
	if got := recipestest.Outline(play.Stages[0].Hosts[0]); strings.Contains(got, "ssh") || !strings.HasPrefix(got, "hosts entry 192.168.4.30\npackages curl\n") {
		t.Errorf("it does\n%s", got)
	}
}

// Domain, interface and host keys are those of the machines that the recipe vm
// makes.
func TestAsTheMachinesAre(t *testing.T) {
	outline := func(text string) string {
		t.Helper()
		play := recipestest.Build(t, recipestest.Inventory(t, documents+"  vars: {vm: "+text+"}\n"), busybox.Recipe{})
		return recipestest.Outline(play.Stages[0].Hosts[0]) + recipestest.Simulate(t, play).Check()
	}
	theirs, err := sshca.HostKey(recipestest.Secrets(), "demo", "hapx-node01")
	if err != nil {
		t.Fatal(err)
	}
	key := strings.Fields(theirs.Public)[1]
	got := outline("{lab: demo, domain: example.org, nic: lan}")
	for _, want := range []string{"known host hapx-node01.example.org,hapx-node01,192.168.4.21\n", key, "interface=lan\n", "local=/example.org/\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("without %s:\n%s", want, got)
		}
	}
	if got := outline("{lab: demo, provider: existing}"); strings.Contains(got, "known host") || !strings.Contains(got, "certificate") {
		t.Errorf("of machines that are simply there it does\n%s", got)
	}
}

// The bastion's key can be used from the bastion alone, unless a host behind it
// is in a network that it has no address in. It comes with a warning, and goes.
func TestKeyOfTheBastion(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		p    busybox.Parameters
		want string
	}{
		"one network":     {documents, busybox.Parameters{}, "+only at 192.168.4.30/32\n"},
		"another network": {strings.ReplaceAll(documents, "192.168.4.1/27", "10.0.0.1/24"), busybox.Parameters{}, ""},
		"as it is said":   {documents, busybox.Parameters{Sources: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}, "+only at 10.0.0.0/8\n"},
	} {
		play := recipestest.Build(t, recipestest.Inventory(t, c.text), busybox.Recipe{Parameters: c.p})
		if got := recipestest.Simulate(t, play).Check(); !strings.Contains(got, c.want) || c.want == "" && strings.Contains(got, "only at") {
			t.Errorf("%s: not %q:\n%s", name, c.want, got)
		}
		if len(play.Warnings) != 1 || !strings.Contains(play.Warnings[0], "busybox has a key that lets an intruder log in as admin, debian to every machine") {
			t.Errorf("%s: it warns of %q", name, play.Warnings)
		}
	}
	play := recipestest.Build(t, recipestest.Inventory(t, documents), busybox.Recipe{Parameters: busybox.Parameters{NoKey: true}})
	outline := recipestest.Outline(play.Stages[0].Hosts[0])
	if !strings.Contains(outline, "\nno login key /home/debian/.ssh/id_ed25519\n") || strings.Contains(outline, "certificate") || len(play.Warnings) != 0 {
		t.Errorf("without a key it warns of %q, and does\n%s", play.Warnings, outline)
	}
}

// The key of a bastion with new keys is another one, and the host key that it is
// known by is, too.
func TestBastionWithNewKeys(t *testing.T) {
	check := func(text string) string {
		return recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, text), busybox.Recipe{})).Check()
	}
	renewed, err := sshca.HostKey(recipestest.Secrets(), "lab", sshca.Renewed("busybox", 2))
	if err != nil {
		t.Fatal(err)
	}
	got := check(strings.Replace(documents, "hrun_address: 192.168.4.30/27", "hrun_address: 192.168.4.30/27, vm_machine: {keys: 2}", 1))
	for _, want := range []string{" login key lab/busybox 2\n", strings.Fields(renewed.Public)[1]} {
		if !strings.Contains(got, want) || strings.Contains(check(documents), want) {
			t.Errorf("want %q with new keys alone:\n%s", want, got)
		}
	}
}

// A group that also has hosts elsewhere, such as ops, must not be in the certificate.
func TestKeyOfTheBastionIsForItsGroups(t *testing.T) {
	text := strings.Replace(documents, "ansible_user: debian,", "ansible_user: debian, sshca_groups: [test, ops],", 1)
	got := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, text), busybox.Recipe{})).Check()
	if want := `+users ["admin" "group:ops+test:debian"]`; !strings.Contains(got, want) {
		t.Errorf("want %s:\n%s", want, got)
	}
}
