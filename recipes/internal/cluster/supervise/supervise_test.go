package supervise

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// rounds stands in for the clock, the check and ip. Each word of $plan is a round of 6 s:
// whether a backend answers (+ or -), followed by "h" if the node holds the VIP.
const rounds = `clock=0
next() { round=${plan%% *} plan=${plan#* }; echo "$clock.00" >"$dir/uptime"; clock=$((clock + 6)); }
reach() { [ "${round%h}" = + ]; }
ip() { case $round in *h) echo held ;; esac; }
sleep() { read -r word <"$dir/state"; printf '%s ' "$word" >&2; [ -n "$plan" ] || exit 0; next; }
next
set -- 192.0.2.1 reach "$dir/state"
`

func TestStates(t *testing.T) {
	for name, c := range map[string]struct{ plan, want string }{
		"the holder is slow to step down":   {"+h -h -h -h - +", "reaches reaches reaches lost none regained"},
		"and quick to recover":              {"+h -h -h -h +h", "reaches reaches reaches lost reaches"},
		"short outages do not add up":       {"+h -h -h +h -h -h", "reaches reaches reaches reaches reaches reaches"},
		"a backup is slow to step up":       {"+ - + + +", "reaches none regained regained reaches"},
		"short recoveries do not add up":    {"- + + - + +", "none regained regained none regained regained"},
		"without backends from the start":   {"- -h -h -h +h", "none none none none reaches"},
		"a holder that is new to the watch": {"-h -h -h", "reaches reaches lost"},
	} {
		h := taskstest.NewHost(t, "dash", nil)
		script := "dir=" + sh.Word(h.Root) + " plan=" + sh.Word(c.plan+" ") + "\n" + rounds
		r := h.Run(sh.Subshell(script + sh.Script(strings.ReplaceAll(watcher, "/proc/uptime", `"$dir/uptime"`))))
		if got := strings.TrimSpace(r.Stderr); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestBackendsCheck(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	file := filepath.Join(h.Root, "state")
	check := sh.Cmd("sh", "-c", strings.ReplaceAll(backendsCheck, statePath, file), "check", None, Regained)
	if r := h.Run(check); r.Status != 0 {
		t.Errorf("an unwatched node: %+v", r)
	}
	for state, want := range map[string]int{"reaches": 0, Lost: 0, None: 1, Regained: 1} {
		if r := h.Run(sh.Cmd("echo", state) + " >" + sh.Word(file) + "; " + check); r.Status != want {
			t.Errorf("%s: %+v", state, r)
		}
	}
}

func TestWatchdog(t *testing.T) {
	const (
		hangs = `[ $n -gt 5 ] || echo $n >"$file"`
		dies  = `[ $n != 5 ] || echo died >"$file"`
	)
	for name, c := range map[string]struct{ each, want string }{ // what happens in round $n, and what the watchdog does when
		"healthy":          {`[ $((n % 2)) = 0 ] || echo $n >"$file"`, ""},
		"slow":             {`[ $((n % 14)) = 0 ] || return 0; echo $n >"$file"`, ""},
		"no heartbeat yet": {":", ""},
		"stopped":          {`case $n in 1) echo 1 >"$file" ;; 5) rm "$file" ;; esac`, ""},
		"on a full tmpfs":  {`if [ $n -le 5 ]; then echo $n; fi >"$file"`, ""},

		"a backup hangs":      {hangs, "20 kill, 21 flush, 21 start, "},
		"a backup dies":       {dies, "5 flush, 5 start, "},
		"the master hangs":    {"held=yes heard=true; " + hangs, "20 kill, 21 flush, 21 start, "},
		"the last node hangs": {"held=yes heard=false; " + hangs, ""},
		"the last node dies":  {"held=yes heard=false; " + dies, ""},
		"a peer returns":      {`held=yes heard="[ $n -ge 30 ]"; ` + dies, "30 flush, 30 start, "},
		"started meanwhile":   {`held=yes heard="rm $file"; ` + dies, ""},

		"stopped after a crash":    {`held=yes heard="[ $n -ge 30 ]"; [ $n != 9 ] || stop; ` + dies, "9 flush, "},
		"stopped while it listens": {"held=yes heard=stop; " + dies, "5 flush, "},
		"dies during a stop":       {"unit=deactivating; [ $n != 3 ] || stop; " + dies, "5 flush, "},
		"dies after a new start":   {"[ $n != 3 ] || stop; " + dies, "5 flush, 5 start, "},
		"disabled":                 {`unit=disabled held=yes heard="[ $n -ge 30 ]"; ` + dies, "30 flush, "},
	} {
		h := taskstest.NewHost(t, "dash", nil)
		fakes := `n=0 held=
sleep() { [ $((n += 1)) -le 40 ] || exit 0; ` + c.each + `; :; }
install() { : >"$file"; }
cat() { :; }
perl() { $heard; }
ip() { if [ $2 = flush ]; then printf '%s flush, ' $n >&2; else printf %s "$held"; fi; }
systemd_run() { : >"$file.wanted"; }
stop() { rm "$file.wanted"; }
systemctl() {
	case $1 in is-*) echo "${unit-}"; return ;; esac
	printf '%s %s, ' $n $1 >&2
	if [ $1 = kill ]; then echo died >"$file"; else rm "$file"; fi
}
`
		script := strings.NewReplacer("/run/systemd/transient/vrrp-watchdog-wanted.service", `"$file.wanted"`, "systemd-run", "systemd_run").Replace(watchdog())
		r := h.Run(sh.Subshell(sh.Script(fakes) + sh.Cmd("set", "--", h.Root+"/heartbeats", "nobody", "eth0", "192.0.2.9") + "\n" + sh.Script(script)))
		if r.Stderr != c.want {
			t.Errorf("%s: did %q, want %q", name, r.Stderr, c.want)
		}
	}
}

// The node listens to a real neighbor, which advertises one address or another.
func TestWatchdogHearsAdvertisements(t *testing.T) {
	_, listener, _ := strings.Cut(watchdog(), "shift 3\n")
	listener, _, _ = strings.Cut(listener, "\n}\n")
	listener = strings.Replace(listener, `"$(cat "/sys/class/net/$nic/ifindex")"`, `"$(ip -o link show eno1 | cut -d: -f1)"`, 1) + "\n}\n"
	const advertise = `use Socket ":all"; my ($to, $vip) = @ARGV; my $family = $vip =~ /:/ ? AF_INET6 : AF_INET;
my (undef, $peer) = getaddrinfo $to, "", {socktype => SOCK_RAW};
socket my $vrrp, $family, SOCK_RAW, 112 or die $!;
setsockopt $vrrp, SOL_SOCKET, 25, "eno1"; # SO_BINDTODEVICE
while (1) { send $vrrp, "\0" x 8 . inet_pton($family, $vip), 0, $peer->{addr}; select undef, undef, undef, 0.1 }`
	for name, c := range map[string]struct {
		to, vip, advertised string
	}{
		"multicast":   {"224.0.0.18", "192.0.2.9", "192.0.2.9"},
		"unicast":     {"192.0.2.1", "192.0.2.9", "192.0.2.9"},
		"IPv6":        {"ff02::12%eno1", "2001:db8::9", "2001:db8::9"},
		"another VIP": {"224.0.0.18", "192.0.2.9", "192.0.2.8"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, nodes := segmenttest.New(t, 2)
			enter := nodes[1].Enter()
			peer := exec.CommandContext(t.Context(), enter[0], append(enter[1:], "perl", "-e", advertise, c.to, c.advertised)...)
			if err := peer.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = peer.Wait() }) // it is killed
			tries, want := "1", ""
			if c.vip == c.advertised {
				tries, want = "$(seq 20)", "heard\n"
			}
			if got := nodes[0].Run(listener + "for _ in " + tries + "; do if advertised " + c.vip + "; then echo heard; break; fi; done"); got != want {
				t.Errorf("printed %q, want %q", got, want)
			}
		})
	}
}

func TestHeartbeatCountsAndDisarmsSystemd(t *testing.T) {
	dir, err := os.MkdirTemp("", "notify") // short enough for a socket's path
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	socket := filepath.Join(dir, "socket")
	systemd, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	script := strings.NewReplacer(heartbeatsPath, dir+"/count", "/run/systemd/notify", socket, "sleep 3", "", "alarm 10;", "").Replace(heartbeat)
	if r := taskstest.NewHost(t, "dash", nil).Run(sh.Script(script+script) + "wait; " + sh.Cmd("cat", dir+"/count")); r.Stdout != "2\n" {
		t.Fatal(r)
	}
	_ = systemd.SetReadDeadline(time.Now().Add(time.Minute))
	message := make([]byte, 100)
	n, _, err := systemd.ReadFrom(message)
	if got := string(message[:n]); err != nil || got != "WATCHDOG_USEC=0" {
		t.Errorf("%q, %v", got, err)
	}
}
