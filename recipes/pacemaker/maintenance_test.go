package pacemaker

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const storedResources = `<resources>
<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
  <instance_attributes id="a">
    <nvpair id="a-ip" name="ip" value="192.0.2.10"/>
  </instance_attributes>
</primitive>
<primitive id="web" class="systemd" type="haproxy"/>
<primitive id="power" class="stonith" type="fence_ipmilan">
  <instance_attributes id="b">
    <nvpair id="b-password" name="password" value="sesame"/>
  </instance_attributes>
</primitive>
</resources>
`

// onStored returns a function that runs scripts on node a. Pacemaker's tools work
// on a file with the given resources, and crm_mon prints the given nodes.
func onStored(t *testing.T, resources, nodes string) func(sh.Script) string {
	path := filepath.Join(t.TempDir(), "cib.xml")
	text := `<cib validate-with="none" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>` + "\n" + resources + "<constraints/></configuration><status/></cib>\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	host := taskstest.NewHost(t, "dash", map[string]string{
		"systemctl": ":", "crm_resource": ":", "corosync-quorumtool": "exit 2", "crm_node": "echo a", "crmadmin": "echo 'in state S_IDLE: ok'",
		"crm_mon": "cat <<END\n<current_dc present=\"true\" with_quorum=\"true\"/>\n" + nodes + "END",
	})
	return func(script sh.Script) string {
		t.Helper()
		r := host.Run("export CIB_file=" + sh.Word(path) + "\n" + sh.Script(strings.ReplaceAll(string(script), cibPath, path)))
		if r.Status != 0 {
			t.Fatalf("status %d: %s", r.Status, r.Stderr)
		}
		return r.Stdout
	}
}

func statusOf(name, online, standby, resources string) string {
	return `<node name="` + name + `" online="` + online + `" standby="` + standby + `" standby_onfail="false" maintenance="false" pending="false" resources_running="` + resources + "\"/>\n"
}

func TestResumeEndsOnlyHrunsMaintenance(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/crm_attribute")
	const mode = "crm_attribute --type crm_config --name maintenance-mode "
	const state = mode + "--query --quiet --default false; if " + Paused + "; then echo paused; fi"
	for _, before := range []sh.Script{"false", "true"} {
		run := onStored(t, storedResources, statusOf("a", "true", "false", "2"))
		run(mode + "--update " + before)
		run(Pause{}.Script())
		run(Pause{}.enter()) // as on a node that has not saved the mark yet
		if got := run(state); got != "true\npaused\n" {
			t.Errorf("from %s, after Pause: %q", before, got)
		}
		run(Resume{Nodes: []string{"a"}}.Do())
		if got := run(state); got != string(before)+"\n" {
			t.Errorf("from %s, after Resume: %q", before, got)
		}
	}
}

// Pacemaker recovers a resource only after maintenance mode, so Resume must not wait for that.
func TestResumeWaitsOnlyForProbes(t *testing.T) {
	for _, tc := range []struct {
		resource, pending string
		done              bool
	}{
		{`nodes_running_on="2"`, "Timeout", true},
		{`failed="true"`, "Timeout", true},
		{`failed="false"`, "Pending actions: web_start_0 web_monitor_20000", true},
		{`failed="false"`, "Pending actions: web_monitor_0", false},
		{`failed="false"`, "Not connected", false},
	} {
		host := taskstest.NewHost(t, "dash", map[string]string{
			"crm_node": "echo a", "crm_mon": "echo '<resource " + tc.resource + "/>'", "crm_resource": "echo '" + tc.pending + "'; exit 124",
		})
		if r := host.Run(look(silent) + probed); (r.Status == 0) != tc.done {
			t.Errorf("%+v: %+v", tc, r)
		}
	}
}

func TestWaitForAllEndsOnceAllNodesHaveJoined(t *testing.T) {
	for _, tc := range []struct {
		nodes, quorate, flags string
		ends                  bool
	}{
		{"2", "No", "WaitForAll", true},
		{"2", "No", "WaitForAll Qdevice", true},
		{"1", "No", "WaitForAll Qdevice", false},
		{"2", "Yes", "Quorate WaitForAll", false},
		{"2", "No", "Qdevice", false},
	} {
		host := taskstest.NewHost(t, "dash", map[string]string{
			"corosync-quorumtool": `printf 'Quorum provider:  corosync_votequorum\nNodes:            %s\nNode ID:          2\nQuorate:          %s\n\nFlags:            %s \n' ` +
				tc.nodes + " " + tc.quorate + " '" + tc.flags + "'; exit 2",
			"corosync-cmapctl": `echo "$@"`,
		})
		if r := host.Run(complete([]string{"a", "b"})); strings.Contains(r.Stdout, "cancel_wait_for_all") != tc.ends {
			t.Errorf("%+v: %+v", tc, r)
		}
	}
}

// Their configuration must not win over that of the nodes that serve.
func TestPauseSkipsNewcomersAndMinorities(t *testing.T) {
	for resources, running := range map[string]string{"<resources/>": "1", storedResources: "0"} {
		if got := onStored(t, resources, statusOf("a", "true", "false", running))(Pause{}.Probe()); got != "no service\n" {
			t.Errorf("%q with %s", got, resources)
		}
	}
}

func TestPauseSkipsWhileALeavingNodeServes(t *testing.T) {
	run := onStored(t, storedResources, statusOf("a", "true", "false", "2")+statusOf("b", "true", "true", "0"))
	for leaving, want := range map[string]string{"a": "no service\n", "b": "managed\n"} {
		if got := run(Pause{Leaving: []string{leaving}}.Probe()); got != want {
			t.Errorf("%s leaves: %q, want %q", leaving, got, want)
		}
	}
}

func TestRelieve(t *testing.T) {
	active, spare := statusOf("a", "true", "false", "2"), statusOf("b", "true", "false", "0")
	for want, nodes := range map[string]string{
		"active":       active + spare,
		"passive":      statusOf("a", "true", "false", "0") + spare,
		"relieved":     statusOf("a", "true", "true", "0") + spare,
		"offline b":    active + statusOf("b", "false", "false", "0"),
		"no successor": active + statusOf("b", "true", "true", "0"),
		"unmanaged":    active + spare + "<cluster_options maintenance-mode=\"true\"/>\n",
	} {
		task := relieve{Staying: "b new"}
		got := onStored(t, storedResources, nodes)(task.Probe())
		c, err := task.Plan(got)
		drains := want == "active" || want == "passive"
		if got != want+"\n" || c.Empty() == drains || (err == nil) != (drains || want == "relieved") || (c.Warning != "") != (want == "active") {
			t.Errorf("%s: probe %q, %d steps, warning %q, error %v", want, got, len(c.Steps), c.Warning, err)
		}
	}
}

func TestTakeover(t *testing.T) {
	got := onStored(t, storedResources, "")(existing{}.Probe())
	if strings.Contains(got, "sesame") {
		t.Errorf("the probe prints a password:\n%s", got)
	}
	for want, s := range map[string]Service{
		"to adopt it, set pacemaker.address.id to ip":        {},
		"to adopt it, set pacemaker.proxy.id to web":         {Address: VirtualIP{ID: "ip"}},
		"warning: pacemaker restarts ip with":                {Address: VirtualIP{ID: "ip"}, Proxy: Proxy{ID: "web", Agent: "systemd:haproxy"}},
		"set pacemaker.stonith to true [fencing-off]":        {Absent: []string{"ip", "web"}},
		"[service-interruption]\nthis run turns fencing off": {Absent: []string{"ip", "web"}},
		"warning: pacemaker restarts ip and web with":        {Absent: []string{"ip", "web"}},
	} {
		s.Address.Address, s.Address.NIC = netip.MustParsePrefix("192.0.2.10/24"), "eno1"
		h, err := recipestest.Host("a", Takeover{Service: s})
		if err != nil {
			t.Fatal(err)
		}
		c, err := h.Work[0].Task.Plan(got)
		said := "warning: " + c.Warning
		if err != nil {
			said = err.Error()
		}
		if !strings.Contains(said, want) {
			t.Errorf("%q, want %q", said, want)
		}
	}
}

func TestTakeoverWithASecondHaproxy(t *testing.T) {
	var task existing
	task.Wanted = append(task.Wanted, Proxy{}.Primitive())
	for parameter, refused := range map[string]bool{"config": false, "conffile": true} {
		_, err := task.Plan(`<primitive id="other" class="ocf" provider="heartbeat" type="haproxy"><instance_attributes><nvpair name="` + parameter + `" value="/etc/other.cfg"/></instance_attributes></primitive>`)
		if (err != nil) != refused {
			t.Errorf("with %s: %v", parameter, err)
		}
	}
}

// hrun's agent could not stop a haproxy that was started with another conffile.
func TestTakeoverOfAnotherConffile(t *testing.T) {
	proxy := Proxy{}.Primitive()
	task := existing{Absent: []string{"old"}}
	task.Wanted = append(task.Wanted, proxy)
	for _, id := range []string{proxy.ID, "old"} {
		for path, refused := range map[string]bool{"/etc/haproxy/haproxy.cfg": false, "/etc/other.cfg": true} {
			_, err := task.Plan(`<primitive id="` + id + `" class="ocf" provider="heartbeat" type="haproxy"><instance_attributes><nvpair name="conffile" value="` + path + `"/></instance_attributes></primitive>`)
			if (err != nil) != refused {
				t.Errorf("%s with %s: error %v, want refused = %t", id, path, err, refused)
			}
		}
	}
}
