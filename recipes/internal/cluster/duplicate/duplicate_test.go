package duplicate_test

import (
	"errors"
	"net/netip"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// node defines functions that start haproxy with a bind line. "managed" has the agent's arguments, "stale" has read
// an earlier version of its configuration, and "other" has its own. Each sets $pid. "contained" follows the managed
// one, and has its own PID namespace.
const node sh.Script = `set -e
mount -t tmpfs none /run
mount -t tmpfs none /etc/haproxy
ip link set lo up
start() {
	printf 'global\nmaxconn 10\nlisten a\ntimeout client 1s\ntimeout server 1s\ntimeout connect 1s\nbind %s\n' "$1" >"$2"
	rm -f "$3"
	haproxy -q $4 -D -p "$3" -f "$2"
	until [ -s "$3" ] && read -r pid <"$3" && { [ -z "$4" ] || pgrep -P "$pid" >/dev/null; }; do sleep 0.02; done
}
managed() { start "$1" /etc/haproxy/haproxy.cfg /run/haproxy.pid -W; }
stale() { start "$1" /etc/haproxy/haproxy.cfg /run/other.pid; }
other() { start "$1" /run/other.cfg /run/other.pid -W; }
contained() {
	sed -i "s/^bind .*/bind $1/" /etc/haproxy/haproxy.cfg
	unshare --pid --fork haproxy -q -f /etc/haproxy/haproxy.cfg >/dev/null 2>&1 &
	until [ "$(ss -Hltn | wc -l)" = 2 ]; do sleep 0.02; done
}
`

// agent does not exist until a test writes it.
func agent() *duplicate.Agent {
	return &duplicate.Agent{Path: "/run/agent", Resource: "proxy", VIP: netip.MustParseAddr("192.0.2.100")}
}

// onNode runs a script in namespaces that have no other processes, and that end with it.
func onNode(t *testing.T, shell string, script sh.Script) string {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "haproxy", "ip", "pgrep", "ss")
	isolated := sh.Cmd("timeout", "100", "unshare", "--net", "--pid", "--kill-child", "--mount-proc", shell, "-c", string(node+script))
	result := taskstest.NewHost(t, "dash", nil).Run(isolated)
	if result.Err() != nil {
		t.Fatal(result.Err())
	}
	return result.Stdout
}

func shells() []string { return []string{"dash", "bash"} }

// outcomeOf returns "fails: " and the error, "warns: " and the warning, or "".
func outcomeOf(change tasks.Change, err error) string {
	switch {
	case err != nil:
		return "fails: " + err.Error()
	case change.Warning != "":
		return "warns: " + change.Warning
	}
	return ""
}

func TestWithHAProxy(t *testing.T) {
	fails := func(socket string) string { return `^fails: process \d+ listens on ` + regexp.QuoteMeta(socket) }
	warns := func(socket string) string {
		return `^warns: process \d+ listens on ` + regexp.QuoteMeta(socket) + `.*\[haproxy-shared-port\]$`
	}
	const passes = "^$"
	for started, want := range map[sh.Script]string{
		":":           passes,
		"managed :80": passes,

		"stale :80; managed :80":                     fails("0.0.0.0:80"),
		"managed :80,:443; stale :81,:443":           fails("0.0.0.0:443"),
		"stale 127.0.0.2:80; managed :80":            fails("127.0.0.2:80"),
		"stale :80; managed 127.0.0.2:80":            fails("0.0.0.0:80"),
		"stale '[::1]:80'; managed '[::]:80 v6only'": fails("[::1]:80"),
		"other :80; stale :80; managed :80":          fails("0.0.0.0:80"),

		"(export OCF_RESOURCE_TYPE=haproxy; other :80); managed :80": fails("0.0.0.0:80"),

		"managed :80; other :80":                   warns("0.0.0.0:80"),
		"managed 127.0.0.2:80; other 127.0.0.2:80": warns("127.0.0.2:80"),
		"other :80; managed ':::80 v4v6'":          warns("0.0.0.0:80"),
		"managed :80; contained :80":               warns("0.0.0.0:80"),

		"managed :80; other :8080":                 passes,
		"managed :80; other 127.0.0.2:80":          passes,
		"managed 127.0.0.2:80; stale 127.0.0.3:80": passes,
		"managed :80; stale '[::]:80 v6only'":      passes,
		"managed :80; other :81; other :81":        passes,
		"managed :80; contained 127.0.0.2:80":      passes,
	} {
		for _, shell := range shells() {
			check := duplicate.Check{Agent: agent()}
			got := outcomeOf(check.Plan(onNode(t, shell, started+"\nset +e\n"+check.Probe())))
			if !regexp.MustCompile(want).MatchString(got) {
				t.Errorf("%s, in %s: got %q, want %q", started, shell, got, want)
			}
		}
	}
}

func TestOtherPathsOfTheConfiguration(t *testing.T) {
	const prepare = `managed :80; mkdir /run/jail /run/own; cp /etc/haproxy/haproxy.cfg /run/own
second() { haproxy -q -D "$@"; }
jail() { sed -i '1a chroot /run/jail' "$1/haproxy.cfg"; }
`
	for started, want := range map[sh.Script]string{
		"second -f /etc//haproxy/./haproxy.cfg":                         "fails",
		"second -f /etc/haproxy":                                        "fails",
		"second -C /etc/haproxy -f haproxy.cfg":                         "fails",
		"ln -s /etc/haproxy/haproxy.cfg /run/link; second -f /run/link": "fails",
		"second -f haproxy.cfg -C /etc/haproxy":                         "fails",
		"env -C /etc/haproxy haproxy -q -D -f haproxy.cfg":              "fails",

		"jail /etc/haproxy; second -f /etc/haproxy/haproxy.cfg":                        "fails",
		"jail /etc/haproxy; second -C /etc/haproxy -f haproxy.cfg":                     "fails",
		"jail /run/own; cd /etc/haproxy; second -C /run/own -f haproxy.cfg":            "warns",
		"jail /run/own; cd /etc/haproxy; env -C /run/own haproxy -q -D -f haproxy.cfg": "warns",

		// Nothing tells where it was started, so even one address of the managed port counts.
		"jail /etc/haproxy; cd /etc/haproxy; sed -i s/:80/127.0.0.2:80/ haproxy.cfg; second -f haproxy.cfg": "warns",

		"cd /run/own; second -f haproxy.cfg":                 "warns",
		"cd /etc/haproxy; second -f haproxy.cfg -C /run/own": "warns",
		"cd /etc/haproxy; second -f /run/own":                "warns",
		"second -C /etc/haproxy -f /run/own/haproxy.cfg":     "warns",
	} {
		for _, shell := range shells() {
			check := duplicate.Check{Agent: agent()}
			got := outcomeOf(check.Plan(onNode(t, shell, prepare+started+"\nset +e\n"+check.Probe())))
			if !strings.HasPrefix(got, want+": process") {
				t.Errorf("%s, in %s: got %q, want that it %s", started, shell, got, want)
			}
		}
	}
}

func TestHintStopsOnlyTheDuplicates(t *testing.T) {
	check := duplicate.Check{Agent: agent()}
	printed := onNode(t, "dash", "stale :80; first=$pid; managed :80; start :80 /run/other.cfg /run/haproxy.pid -W\n"+ // this overwrites the PID file
		"echo $first $pid\nset +e\n"+check.Probe())
	pids, probed, _ := strings.Cut(printed, "\n")
	first, second, _ := strings.Cut(pids, " ")
	_, err := check.Plan(probed)
	stop := stoppedBy(err)
	if stop != first+" "+second && stop != second+" "+first {
		t.Errorf("the hint stops %q, want %q", stop, pids)
	}
}

func TestHintSparesAnInheritedHAProxy(t *testing.T) {
	check := duplicate.Check{Agent: agent()}
	printed := onNode(t, "dash", "(export OCF_RESOURCE_TYPE=haproxy; stale :80); start :80 /run/other.cfg /run/haproxy.pid\necho $pid\nset +e\n"+check.Probe())
	byHand, probed, _ := strings.Cut(printed, "\n")
	_, err := check.Plan(probed)
	if stoppedBy(err) != byHand {
		t.Errorf("the hint stops %q, want %q", stoppedBy(err), byHand)
	}
}

// stoppedBy returns the process IDs that the hint of an error would stop.
func stoppedBy(err error) string {
	var hinter tasks.Hinter
	if !errors.As(err, &hinter) {
		return ""
	}
	_, rest, _ := strings.Cut(hinter.Hint(), "kill -s USR1 ")
	pids, _, _ := strings.Cut(rest, "\n")
	return pids
}

func TestHAProxyThatTheAgentDoesNotKnow(t *testing.T) {
	text, err := files.Text("ocf/haproxy")
	if err != nil {
		t.Fatal(err)
	}
	heading, _, _ := strings.Cut(text, "\n\n")
	install := func(text string) sh.Script { return sh.Cmd("echo", text) + " >/run/agent; chmod +x /run/agent; " }
	stopped, running, foreign := install(heading+"\nexit 7"), install(heading+"\nexit 0"), install("exit 7")
	const active = "ip address add 192.0.2.100/32 dev lo; "
	for started, fails := range map[sh.Script]bool{
		active + stopped + "stale :80":                                 true,
		active + stopped + "start :80 /run/other.cfg /run/haproxy.pid": true,
		active + stopped + "other :81":                                 false,
		active + stopped + ":":                                         false,
		active + stopped + "managed :80":                               false, // the agent is not asked
		active + running + "stale :80":                                 false, // it has inherited that one
		active + foreign + "stale :80":                                 false,
		stopped + "stale :80":                                          false,
	} {
		for _, shell := range shells() {
			check := duplicate.Check{Agent: agent()}
			_, err := check.Plan(onNode(t, shell, started+"\nset +e\n"+check.Probe()))
			if (err != nil) != fails || fails && stoppedBy(err) == "" {
				t.Errorf("%s, in %s: the error is %v", started, shell, err)
			}
		}
	}
}

const sockets = `worker 11 10
LISTEN 0 4096 0.0.0.0:80 0.0.0.0:* users:(("haproxy",pid=11,fd=7))
LISTEN 0 4096 0.0.0.0:80 0.0.0.0:* users:(("haproxy",pid=20,fd=5))
LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=5,fd=3))
LISTEN 0 64 0.0.0.0:2049 0.0.0.0:*
`

func TestWhichIsManaged(t *testing.T) {
	for name, c := range map[string]struct {
		agent         *duplicate.Agent
		masters, stop string
	}{
		"the PID file was overwritten": {nil, "master 10 unit\nmaster 20 pidfile\n", "20"},
		"the unit has a leftover":      {nil, "master 10 unit\nmaster 20 pidfile unit\n", "10"},
		"the unit beside the agent":    {agent(), "master 10 pidfile unit\nmaster 20 agent\n", "10"},
		"an inherited one":             {agent(), "master 10 config\nmaster 20 pidfile\n", "10"},
		"a container has such a unit":  {nil, "master 9 unit\nmaster 10 unit\nmaster 20 config\n", "20"},
		"neither is managed":           {nil, "master 10\nmaster 20\n", ""},
	} {
		_, err := duplicate.Check{Agent: c.agent}.Plan(c.masters + sockets)
		stop := stoppedBy(err)
		if stop != c.stop || (err == nil) != (c.stop == "") {
			t.Errorf("%s: it would stop %q, want %q; the error is %v", name, stop, c.stop, err)
		}
	}
}

func TestBeforeAReload(t *testing.T) {
	const (
		masters = "master 10 unit\nmaster 20\n"
		apart   = `LISTEN 0 4096 0.0.0.0:81 0.0.0.0:* users:(("haproxy",pid=10,fd=7))
LISTEN 0 4096 0.0.0.0:80 0.0.0.0:* users:(("haproxy",pid=20,fd=5))
`
	)
	at := netip.MustParseAddrPort
	for name, c := range map[string]struct {
		sockets string
		next    netip.AddrPort
		shares  bool
	}{
		"it leaves the shared port":   {sockets, at("0.0.0.0:81"), false},
		"it leaves the wildcard":      {sockets, at("127.0.0.2:80"), false},
		"it may keep IPv4":            {sockets, at("[::]:80"), true},
		"it stays there":              {sockets, at("0.0.0.0:80"), true},
		"it stays, with a host name":  {sockets, netip.AddrPortFrom(netip.Addr{}, 80), true},
		"it would share another port": {apart, at("0.0.0.0:80"), true},
		"it would only take IPv6":     {apart, at("[::1]:80"), false},
	} {
		got := outcomeOf(duplicate.Check{Next: []netip.AddrPort{c.next}}.Plan(masters + c.sockets))
		if strings.Contains(got, "beside the managed haproxy") != c.shares {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestHiddenOwnersAreNoAnswer(t *testing.T) {
	const hidden = "LISTEN 0 4096 0.0.0.0:80 0.0.0.0:*\n"
	for sockets, warns := range map[string]bool{hidden: false, hidden + hidden: true} {
		change, err := duplicate.Check{}.Plan("master 10 unit\nmaster 20\n" + sockets)
		if err != nil || strings.Contains(change.Warning, "cannot tell") != warns {
			t.Errorf("%s: the warning is %q, and the error %v", sockets, change.Warning, err)
		}
	}
}

func TestMissingToolIsNoAnswer(t *testing.T) {
	var check duplicate.Check
	change, err := check.Plan(onNode(t, "dash", "stale :80; managed :80\nset +e\nPATH=/nonexistent\n"+check.Probe()))
	if err != nil || !strings.Contains(change.Warning, "cannot tell") {
		t.Errorf("the warning is %q, and the error %v", change.Warning, err)
	}
	_, err = check.Plan("master 10\nmaster 20\nState Recv-Q\n")
	if err == nil {
		t.Error("unknown output has passed")
	}
}
