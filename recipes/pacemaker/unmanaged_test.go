package pacemaker

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestVIPChangeDuringMaintenance(t *testing.T) {
	vip := func(id, ip string) string {
		return `<primitive id="` + id + `" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes><nvpair name="ip" value="` + ip + `"/><nvpair name="cidr_netmask" value="32"/></instance_attributes>
</primitive>
`
	}
	const mode, on = `<nvpair name="maintenance-mode" value="true"/>` + "\n", `<cluster_options maintenance-mode="true"/>`
	same, moved := vip("virtual-ip-resource", "192.0.2.9"), vip("virtual-ip-resource", "192.0.2.8")
	for name, c := range map[string]struct{ cib, status, command string }{
		"moved":      {mode + moved, on, "crm_attribute --name maintenance-mode --delete"},
		"removed":    {mode + same + vip("hrun-vip-a", "192.0.2.8"), on, "crm_attribute --name maintenance-mode --delete"},
		"unchanged":  {mode + same, on, ""},
		"ended":      {mode + moved, `<cluster_options maintenance-mode="false"/>`, ""},
		"hrun's own": {mode + `<nvpair name="hrun-maintenance" value="hrun"/>` + "\n" + moved, on, ""},
		"node":       {`<nvpair name="maintenance" value="on"/>` + "\n" + moved, `<node name="b" online="true" maintenance="true"/>`, "crm_attribute --name maintenance --delete --node b"},
		"resource":   {moved + `<nvpair name="is-managed" value="false"/>` + "\n", `<resource id="virtual-ip-resource" role="Started" managed="false">`, "crm_resource --resource virtual-ip-resource --meta"},
	} {
		host, err := recipestest.Host("a", Takeover{Service{Address: VirtualIP{Address: netip.MustParsePrefix("192.0.2.9/32")}}})
		if err != nil {
			t.Fatal(err)
		}
		task := host.Work[0].Task
		h := taskstest.NewHost(t, "dash", map[string]string{"crm_mon": "echo " + sh.Quote(c.status)})
		taskstest.Files(map[string]string{cibPath: c.cib})(t, h.Root)
		_, err = task.Plan(h.Run(sh.Script(strings.ReplaceAll(string(task.Probe()), cibPath, h.Root+cibPath))).Stdout)
		refusal, refused := errors.AsType[unmanagedError](err)
		if refused != (c.command != "") || !refused && err != nil || refused && !strings.Contains(refusal.Hint(), "on a, run: "+c.command) {
			t.Errorf("%s: %v, want the command %q", name, err, c.command)
		}
	}
}
