package corosync

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/loaded"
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
		"its port":            {conf, "udp c0a80412 5405\n" + cmap, "", ""},
		"old port":            {conf, "udp c0a80412 5415\n" + cmap, transport, "the transport"},
		"old port, pending":   {conf, "udp c0a80412 5415\n" + cmap + "pending " + RestartEverywhere, "", ""},
		"further socket":      {conf, "udp c0a80412 40000\nudp c0a80412 5405\n" + cmap, "", ""},
		"unrelated socket":    {conf, "udp 00000000 40000\n" + cmap, "", ""},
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

func TestEachLinkHasThePortOfItsOwnSocket(t *testing.T) {
	const cmap = `totem.interface.0.mcastport (u16) = 5405
totem.interface.1.mcastport (u16) = 5406
nodelist.node.0.ring0_addr (str) = 10.0.0.1
nodelist.node.0.ring1_addr (str) = fd00::1
`
	const first, second = "udp 0a000001 ", "udp fd000000000000000000000000000001 "
	for printed, want := range map[string]string{
		"":                                   "5405 5406",
		first + "5405\n":                     "5405 5406",
		second + "5406\n":                    "5405 5406",
		second + "5416\n":                    "5405 5416",
		first + "5406\n" + second + "5405\n": "5406 5405",
	} {
		got := parseDaemon(cmapHeading + printed + cmap).running.settings["totem.interface.mcastport"]
		if got != want {
			t.Errorf("with %q: got %q, want %q", printed, got, want)
		}
	}
}
