package supervise

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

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
	for name, c := range map[string]struct{ each, want string }{ // what happens in round $n, and the rounds of the kills
		"healthy":          {`[ $((n % 2)) = 0 ] || echo $n >"$file"`, ""},
		"slow":             {`[ $((n % 14)) = 0 ] || return 0; echo $n >"$file"`, ""},
		"no heartbeat yet": {":", ""},
		"hung":             {`[ $n -gt 5 ] || echo $n >"$file"`, "20\n"},
		"stopped":          {`case $n in 1) echo 1 >"$file" ;; 5) rm "$file" ;; esac`, ""},
		"on a full tmpfs":  {`if [ $n -le 5 ]; then echo $n; fi >"$file"`, ""},
		"systemd is busy":  {`busy=16; [ $n != 1 ] || echo 1 >"$file"`, "16\n17\n"},
		"hung, then again": {`case $n in 1 | 20) echo 1 >"$file" ;; esac`, "16\n35\n"},
	} {
		h := taskstest.NewHost(t, "dash", nil)
		fakes := `n=0
sleep() { [ $((n += 1)) -le 40 ] || exit 0; ` + c.each + `; }
install() { : >"$file"; }
systemctl() { echo $n >&2; [ $n != "${busy-}" ]; }
`
		r := h.Run(sh.Subshell(sh.Script(fakes) + sh.Cmd("set", "--", h.Root+"/heartbeats", "nobody") + "\n" + sh.Script(watchdog)))
		if r.Stderr != c.want {
			t.Errorf("%s: killed in rounds %q, want %q", name, r.Stderr, c.want)
		}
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
