package alert

import (
	"encoding/json"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func edge() Cluster { return Cluster{Name: "edge", VIP: netip.MustParseAddr("192.0.2.9")} }

func TestCheck(t *testing.T) {
	for receiver, valid := range map[string]bool{
		"": true, "https://a.invalid/TOKEN?x=[1]\n": true, "http://u:TOKEN@[::1]:80": true, `/bin/page "$HRUN_TEXT"`: true,
		"page TOKEN": false, " ": false, "file:///TOKEN": false, "https:///TOKEN": false, "https://a.invalid/%TOKEN": false,
		`https://a.invalid/"TOKEN`: false, "https://a.invalid/ TOKEN": false, "https://a.invalid/\nTOKEN": false,
	} {
		err := Check(sh.NewSecret(receiver))
		if (err == nil) != valid || err != nil && strings.Contains(err.Error(), "TOKEN") {
			t.Errorf("%q: %v", receiver, err)
		}
	}
}

func TestEvents(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	expect := func(s Sender, setup, want string) {
		t.Helper()
		r := h.Run(sh.Subshell(sh.Script(`here=a; tell() { printf %s "$1 $2"; }; ` + setup + "\n" + s.events)))
		if r.Stdout != want || r.Stderr != "" {
			t.Errorf("%s: %+v, want %q", setup, r, want)
		}
	}
	for event, want := range map[string]string{
		"kind=node desc=lost":                          "node-lost b",
		"kind=node desc=member":                        "node-ready b",
		"kind=node desc=member node=a":                 "",
		"kind=fencing task=reboot":                     "node-fenced b",
		"kind=fencing task=on":                         "",
		"kind=fencing task=off rc=-62":                 "fencing-failed b",
		"rsc=ip task=start":                            "vip-acquired b",
		"rsc=ip task=stop":                             "vip-released b",
		"rsc=ip task=start rc=1":                       "resource-failed b",
		"rsc=ip task=monitor interval=9":               "",
		"rsc=ip task=monitor target_rc=7":              "",
		"rsc=lb task=start":                            "",
		"rsc=lb task=monitor interval=9 rc=7":          "proxy-failed b",
		"rsc=lb task=monitor interval=9 rc=1 status=1": "",
		"rsc=lb task=start rc=193 status=-1":           "",
	} {
		variables := " kind=resource node=b rc=0 target_rc=0 status=0 interval=0 " + event
		expect(edge().Pacemaker("ip", "lb"), strings.ReplaceAll(variables, " ", " CRM_alert_"), want)
	}
	for state, want := range map[string]string{
		"MASTER": "vip-acquired a", "BACKUP": "node-ready a", "STOP": "node-lost a", "DELETED": "",
		"FAULT; systemctl() { false; }": "proxy-failed a", "FAULT; systemctl() { :; }": "resource-failed a",
	} {
		expect(edge().Keepalived(), "set -- INSTANCE VI_1 "+state, want)
	}
}

func TestDelivery(t *testing.T) {
	const curl = `case $* in *TOKEN*) exit 9 ;; esac
read -r config
echo "$config" >&2
while [ "$1" != --data-binary ]; do shift; done
printf %s "$2" >"$ROOT/body"
case $config in 'url = "https://a.invalid/TOKEN"') printf 204 ;; *moved*) printf 301 ;; *) printf 000; exit 28 ;; esac`
	const text = "edge: ?odd? ? ?x"
	for receiver, want := range map[string]string{
		"https://a.invalid/TOKEN":                        "delivered",
		"https://moved.invalid/TOKEN":                    "not delivered (exit 1, HTTP status 301)",
		"https://silent.invalid/TOKEN":                   "not delivered (exit 28, HTTP status 000)",
		`/bin/cat >"$ROOT/body" && [ "$HRUN_NODE" = b ]`: "delivered",
		`/bin/cat >"$ROOT/body"; echo TOKEN; exit 3`:     "not delivered (exit 3)",
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"curl": curl, "logger": `echo "$3" >&2`})
		s := edge().Keepalived()
		s.receiverPath = filepath.Join(h.Root, "receiver")
		r := h.Run(sh.Cmd("printf", "%s", receiver) + " >" + sh.Word(s.receiverPath) + "\n" +
			sh.Cmd("sh", "-c", s.program("a"), "hrun-alert", "deliver", "node-lost", "b", `"odd" \ $x`))
		if r.Stderr != want+": "+text+"\n" || r.Stdout != r.Stderr || (r.Status == 0) != (want == "delivered") {
			t.Errorf("%s: %+v, want %s", receiver, r, want)
		}
		body, err := os.ReadFile(filepath.Join(h.Root, "body"))
		if err != nil {
			t.Fatal(err)
		}
		type message struct{ Event, Node, Cluster, VIP, Sender, Text string }
		var got message
		err = json.Unmarshal(body, &got)
		if err != nil || got != (message{"node-lost", "b", "edge", "192.0.2.9", "a", text}) {
			t.Errorf("%s got %s: %v", receiver, body, err)
		}
	}
}

func TestNewRouterGetsTheProgramsDirectory(t *testing.T) {
	c := edge()
	c.Receiver = sh.NewSecret("/bin/page")
	var h recipes.Host
	if err := c.Keepalived().On(&h); err != nil {
		t.Fatal(err)
	}
	var steps string
	for _, w := range h.Work {
		steps += w.Task.String() + "\n"
	}
	before, _, found := strings.Cut(steps, "file "+KeepalivedProgram)
	if !found || !strings.Contains(before, "directory /usr/libexec/keepalived\n") {
		t.Errorf("the steps are\n%s", steps)
	}
}
