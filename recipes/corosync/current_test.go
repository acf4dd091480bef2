package corosync

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
)

func TestWhatADaemonThatIsBehindNeeds(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	conf, cmap := read("reference.conf"), read("reference.cmap")
	slower := strings.NewReplacer("3000", "5000").Replace
	reloaded := func(edits ...string) string {
		const inUse = "actual log open\nactual node 1 2Node WaitForAll\nactual udp 1204A8C0:151D\n"
		return cmap + reloadKey + " (u8) = 0\n" + strings.NewReplacer(edits...).Replace(inUse)
	}
	const started = recordKey + " (str) = totem.version totem.token nodelist.node.name "
	for name, c := range map[string]struct {
		file, cmap string
		want       kind
		needsAll   string
	}{
		"current":             {conf, cmap, "", ""},
		"silent":              {conf, "", "", ""},
		"its own keys":        {conf, cmap + "quorum.cancel_wait_for_all (u8) = 0\ntotem.interface.0.mcastaddr (str) = ::\n", "", ""},
		"token":               {conf, slower(cmap), tuning, ""},
		"deleted setting":     {conf, cmap + "totem.join (u32) = 60\n", tuning, ""},
		"wait for all":        {conf, cmap + "quorum.wait_for_all (u8) = 0\n", startup, ""},
		"third node":          {conf, cmap + "nodelist.node.2.nodeid (u32) = 3\n", nodeList, "the node list"},
		"second link":         {conf, cmap + "totem.interface.1.mcastport (u16) = 5406\n", transport, "the transport"},
		"reloaded":            {conf, reloaded(), "", ""},
		"recorded":            {conf, reloaded() + started + "\n" + hooked, "", ""},
		"removed":             {conf, reloaded() + started + "totem.netmtu", startup, ""},
		"removed, unknown":    {conf, reloaded() + started + "totem.future", startup, ""},
		"removed section":     {conf, cmap + started + "uidgid.uid", startup, ""},
		"removed, pending":    {conf, reloaded() + started + "totem.netmtu\npending " + Restart, "", ""},
		"removed and reset":   {conf, reloaded() + started + "totem.join quorum.device.model", "", ""},
		"removed transport":   {conf, reloaded() + started + "totem.ip_version", transport, "the transport"},
		"recorder failed":     {conf, reloaded() + hooked, transport, "the transport"},
		"unknown setting":     {conf, cmap + "totem.link_mode (str) = rr\n", startup, ""},
		"nozzle":              {conf, cmap + "nozzle.name (str) = noz0\n", startup, ""},
		"removed nozzle":      {conf, reloaded() + started + "nozzle.name", startup, ""},
		"old port":            {conf, reloaded("151D", "1527"), transport, "the transport"},
		"old port, pending":   {conf, reloaded("151D", "1527") + "pending " + RestartEverywhere, "", ""},
		"unrelated socket":    {conf, reloaded() + "actual udp 00000000:9C40\n", "", ""},
		"old id":              {conf, reloaded("node 1", "node 7"), transport, "the transport"},
		"old flag":            {conf, reloaded("WaitForAll", ""), startup, ""},
		"old flag, pending":   {conf, reloaded("WaitForAll", "") + "pending " + Restart, "", ""},
		"removed flag":        {conf, reloaded("2Node", "2Node LastManStanding"), startup, ""},
		"closed log":          {conf, reloaded("open", "closed"), tuning, ""},
		"closed log, pending": {conf, reloaded("open", "closed") + "pending " + Reload, tuning, ""},
		"link timer":          {conf, cmap + "totem.interface.0.knet_ping_interval (u32) = 9\n", transport, "the transport"},
		"sctp":                {conf, cmap + "totem.interface.0.knet_transport (str) = sctp\n", transport, "the transport"},
		"inline key":          {conf, cmap + "totem.key (str) = hunter2\n", transport, "the transport"},
		"key":                 {conf, "key not loaded\n" + slower(cmap), transport, "the key"},
		"key, reload pending": {conf, "key not loaded\n" + cmap + "pending " + Reload, transport, "the key"},
		"restart pending":     {conf, "key not loaded\n" + cmap + "pending " + RestartEverywhere, "", ""},
		"reload pending":      {conf, slower(cmap) + "pending " + Reload, "", ""},
		"unknown key":         {conf, "unknown key\n" + cmap, "", ""},
		"edited":              {slower(conf), cmap, "", ""},
		"edited and loaded":   {slower(conf), slower(cmap), "", ""},
	} {
		printed := c.file + cmapHeading + c.cmap
		for _, k := range []kind{transport, startup, nodeList, tuning} {
			change, err := current{Kind: k, Body: conf}.Plan(printed)
			if err != nil || change.Empty() == (k == c.want) || strings.Contains(fmt.Sprint(change), "hunter2") {
				t.Errorf("%s: the task for the %s plans %v, %v", name, k, change.Steps, err)
			}
		}
		node := desired{Body: conf}.compare(recipes.Answer{Printed: "configuration\n" + c.file + daemonHeading + printed})
		if node.differs != c.needsAll {
			t.Errorf("%s: all nodes must take part for %q, want %q", name, node.differs, c.needsAll)
		}
	}
}

func TestUnknownKeyWarnsUnlessARestartIsPending(t *testing.T) {
	for pending, warns := range map[string]bool{Reload: true, RestartEverywhere: false} {
		change, err := current{Kind: transport}.Plan(cmapHeading + loaded.KeyUnknown + "\npending " + pending)
		if err != nil || !change.Empty() || strings.Contains(change.Warning, keyPath) != warns {
			t.Errorf("with %q pending: %+v, %v", pending, change, err)
		}
	}
}

func TestUnreadableDaemonFailsUnlessARestartIsPending(t *testing.T) {
	for pending, fails := range map[string]bool{Reload: true, Restart: false, RestartEverywhere: false} {
		_, err := current{Kind: tuning}.Plan(cmapHeading + loaded.NoPIDFile + "\npending " + pending)
		if (err != nil) != fails {
			t.Errorf("with %q pending: %v", pending, err)
		}
	}
}
