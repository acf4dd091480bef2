package maintenance

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const configuration = `<cib validate-with="none" admin_epoch="4" epoch="1" num_updates="0"><configuration><crm_config/>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources><primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i">
<nvpair id="i-ip" name="ip" value="192.0.2.10"/><nvpair id="i-nic" name="nic" value="eno1"/>
</instance_attributes></primitive></resources><constraints/></configuration><status/></cib>
`

// network says what a node finds at the VIP.
type network struct {
	link, held, arp string // what ip prints
	proxy, sshd     string // what a knock prints
}

// onNode runs a script with the watchdog's functions. Pacemaker's tools work on a file.
func onNode(t *testing.T, status string, n network, script sh.Script) string {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "cib.xml")
	if err := os.WriteFile(path, []byte(configuration), 0o600); err != nil {
		t.Fatal(err)
	}
	host := taskstest.NewHost(t, "dash", map[string]string{
		"crm_mon":             "echo " + sh.Quote(status),
		"crm_resource":        `case $4 in ip) echo 192.0.2.10 ;; nic) echo eno1 ;; esac`,
		"corosync-quorumtool": `echo 'Nodes:            1'; case ` + sh.Quote(status) + ` in *'with_quorum="false"'*) exit 2 ;; esac`,
		"ip":                  `case "$*" in *'link show'*) echo '` + n.link + `' ;; *'address show'*) echo '` + n.held + `' ;; 'neigh show'*) echo '` + n.arp + `' ;; esac`,
		"bash":                `case $4 in 22) echo '` + n.sshd + `' ;; *) echo '` + n.proxy + `' ;; esac`,
	})
	w := Watchdog{VIP: VIP{Resource: "ip", Ports: []uint16{443}}, Timeout: time.Minute}
	r := host.Run("export CIB_file=" + sh.Word(path) + "\n" + w.functions(dir) + script)
	if r.Status != 0 {
		t.Fatalf("status %d: %s", r.Status, r.Stderr)
	}
	return r.Stdout
}

const (
	quorate   = `<current_dc present="true" with_quorum="true"/>`
	inquorate = `<current_dc present="true" with_quorum="false"/>`
	offline   = `<node name="b" online="false"/>`
	show      = `; property maintenance-mode; mode=$said; property ` + Mark + `; echo "$mode $said"`
	up        = "LOWER_UP"
)

func TestWatchdogEndsMaintenanceOnlyIfThatIsSafe(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	serving := network{link: up, arp: "REACHABLE", proxy: "alive"}
	for _, tc := range []struct {
		name, status string
		network      network
		why          string // empty if it ends
	}{
		{"all online", quorate, serving, ""},
		{"no coordinator", `<current_dc present="false"/>`, serving, "no coordinator"},
		{"joining", quorate + `<node pending="true"/>`, serving, "joining"},
		{"no quorum", inquorate + offline, network{link: up, held: "inet"}, "no quorum"},
		{"no quorum, ignored", inquorate + offline + `<o no-quorum-policy="ignore"/>`, network{link: up, arp: "FAILED"}, ""},
		{"passive node dead", quorate + offline, network{link: up, held: "inet"}, ""},
		{"active node dead", quorate + offline, network{link: up, arp: "FAILED"}, ""},
		{"active node hangs", quorate + offline, network{link: up, arp: "REACHABLE", proxy: "silent", sshd: "silent"}, ""},
		{"active node serves apart", quorate + offline, serving, "may hold 192.0.2.10"},
		{"active node is only busy", quorate + offline, network{link: up, arp: "REACHABLE", proxy: "silent", sshd: "alive"}, "may hold"},
		{"active node is busy, and has no sshd there", quorate + offline, network{link: up, arp: "REACHABLE", proxy: "silent", sshd: "Connection refused"}, "may hold"},
		{"only the active node's kernel is left", quorate + offline, network{link: up, arp: "REACHABLE", proxy: "Connection refused", sshd: "Connection refused"}, ""},
		{"active node filters", quorate + offline, network{link: up, arp: "REACHABLE", sshd: "Connection refused"}, "may hold"},
		{"own link is down", quorate + offline, network{link: "NO-CARRIER", arp: "FAILED"}, "may hold"},
	} {
		got := onNode(t, tc.status, tc.network, "owner=hrun\n"+set+"; finish"+show)
		if tc.why == "" && got != "unset unset\n" || tc.why != "" && (!strings.Contains(got, tc.why) || !strings.HasSuffix(got, "true hrun\n")) {
			t.Errorf("%s: %q", tc.name, got)
		}
	}
}

func TestWatchdogKeepsAnAdministratorsMaintenance(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	if got := onNode(t, quorate, network{}, "owner=administrator\n"+set+"; finish"+show); got != "true administrator\n" {
		t.Errorf("got %q", got)
	}
	// A mark that outlived hrun's maintenance mode would claim the administrator's next one.
	if got := onNode(t, quorate, network{}, "owner=hrun\n"+set+"; "+Off+" >&2; finish"+show); got != "unset unset\n" {
		t.Errorf("after a manual end: %q", got)
	}
}

func TestWatchdogWaitsLongerForARunThatHoldsTheLock(t *testing.T) {
	t.Parallel()
	const ticks = `for n in $ticks; do if tick $n; then printf 'up '; else printf 'wait '; fi; done`
	for script, want := range map[sh.Script]string{
		`ticks='59 1'; ` + ticks: "wait up ",
		`exec 9>"$lock"; flock --shared 9; ticks='60 539 1'; ` + ticks:                                 "wait wait up ",
		`exec 9>"$lock"; flock 9; ticks=500; ` + ticks + `; flock --unlock 9; ticks='30 30'; ` + ticks: "wait wait up ",
	} {
		if got := onNode(t, quorate, network{}, script); got != want {
			t.Errorf("%s: %q, want %q", script, got, want)
		}
	}
}

func TestWatchdogKeepsALoneNodeFromATakenVIP(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	for _, tc := range []struct {
		policy  sh.Script
		network network
		want    string
	}{
		{"ignore", network{link: up, arp: "REACHABLE", proxy: "alive"}, "true hrun\n"},
		{"ignore", network{link: up, arp: "FAILED"}, "unset unset\n"},
		{"ignore", network{link: up, held: "inet", arp: "REACHABLE", proxy: "alive"}, "unset unset\n"},
		{"stop", network{link: up, arp: "REACHABLE", proxy: "alive"}, "unset unset\n"},
	} {
		if got := onNode(t, inquorate, tc.network, "crm_attribute --name no-quorum-policy --update "+tc.policy+"; hold"+show); got != tc.want {
			t.Errorf("%+v: %q", tc, got)
		}
	}
}

// The majority has taken over, and cannot tell a node with another key.
func TestWatchdogReleasesTheVIPOfANodeThatWasAway(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	for _, tc := range []struct {
		link    string
		seconds sh.Script
		want    string
	}{{up, "5", "true hrun\n"}, {up, "90", "unset unset\n"}, {"NO-CARRIER", "5", "unset unset\n"}} {
		got := onNode(t, inquorate+offline, network{link: tc.link, held: "inet"}, "owner=hrun\n"+set+"; away "+tc.seconds+"; finish >&2"+show+`; cibadmin --query | grep -q 'admin_epoch="4"'`)
		if got != tc.want {
			t.Errorf("%+v: %q", tc, got)
		}
	}
}

// A future cibadmin will not expand "admin_epoch++".
func TestEnterWritesTheNextAdminEpoch(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	script := Enter(nil)
	if got := onNode(t, quorate, network{}, script+"cibadmin --query"); !strings.Contains(got, `admin_epoch="5"`) || strings.Contains(string(script), "++") {
		t.Errorf("got %s", got)
	}
}
