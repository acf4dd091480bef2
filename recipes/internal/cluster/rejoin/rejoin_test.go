package rejoin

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

// probe is the history of a node that has found the resource stopped.
const probe = `<lrm><lrm_resources><lrm_resource id="web" class="systemd" type="web">
<lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" interval="0" call-id="1" rc-code="7" op-status="0"
 transition-key="1:0:7:00000000-0000-0000-0000-000000000000"/>
</lrm_resource></lrm_resources></lrm>`

func state(name, join, history string) string {
	return `<node_state id="` + name + `" uname="` + name + `" in_ccm="true" crmd="online" expected="member" join="` + join + `">` + history + `</node_state>`
}

// Pacemaker's own tools read the status from a file, on node a of a cluster in maintenance mode.
func TestJoined(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/cibadmin", "/usr/sbin/crm_simulate")
	for name, c := range map[string]struct {
		status string
		joined bool
	}{
		"no coordinator":         {"", false},
		"joining":                {state("a", "pending", "") + state("ab", "member", probe), false},
		"history from before":    {state("a", "down", probe) + state("ab", "member", probe), false},
		"not probed":             {state("a", "member", "") + state("ab", "member", probe), false},
		"probed":                 {state("a", "member", probe) + state("ab", "member", probe), true},
		"the peer is not probed": {state("a", "member", probe) + state("ab", "member", ""), true},
		"the peer is missing":    {state("a", "member", probe), true},
	} {
		path := filepath.Join(t.TempDir(), "cib.xml")
		cib := `<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="a"><configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="fencing" name="stonith-enabled" value="false"/><nvpair id="mode" name="maintenance-mode" value="true"/>
</cluster_property_set></crm_config>
<nodes><node id="a" uname="a"/><node id="ab" uname="ab"/></nodes>
<resources><primitive id="web" class="systemd" type="web"/></resources><constraints/>
</configuration><status>` + c.status + `</status></cib>`
		err := os.WriteFile(path, []byte(cib), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		host := taskstest.NewHost(t, "dash", map[string]string{"systemctl": ":", "crm_node": "echo a"})
		r := host.Run(`export CIB_shadow_dir="$ROOT" CIB_file=` + sh.Word(path) + "\n" + joined)
		if (r.Status == 0) != c.joined {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestAwait(t *testing.T) {
	const slow = `if [ -e "$ROOT"/tried ]; then echo joined >"$ROOT"/log; else : >"$ROOT"/tried; exit 105; fi`
	for name, c := range map[string]struct {
		systemctl, cibadmin string
		within              time.Duration
		want                string
	}{
		"slow to join": {":", slow, time.Minute, "joined"},
		"stopped":      {"exit 3", "exit 102", time.Minute, ""},
		"missing tool": {":", "echo not found >&2; exit 127", time.Minute, "not found"},
		"never joins":  {":", "exit 105", time.Second, "timed out after 1 s: pacemaker has joined the cluster"},
	} {
		host := taskstest.NewHost(t, "dash", map[string]string{"systemctl": c.systemctl, "cibadmin": c.cibadmin, "crm_node": "echo a", "crm_simulate": ":"})
		r := host.Run(sh.Lines(`: >"$ROOT"/log`, await(c.within), `cat "$ROOT"/log`))
		if r.Status != 0 || strings.TrimSpace(r.Stdout+r.Stderr) != c.want {
			t.Errorf("%s: %+v, want %q", name, r, c.want)
		}
	}
}
