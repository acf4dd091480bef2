package respawn

import (
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vip"
)

// fakes replaces all that acts. A process is a directory, and "is" writes it: the last
// digit of its id, its name, state, count of sleeps, and seconds of CPU time. $each runs
// before each of eight rounds.
const fakes = `is() {
	mkdir -p proc/900000$1/ns && cp -P proc/self/ns/pid proc/900000$1/ns/
	echo $2 >proc/900000$1/comm
	echo 0::/system.slice/pacemaker.service >proc/900000$1/cgroup
	echo "1 ($2) $3 1 1 1 0 0 0 0 0 0 0 $((${5:-0} * 100)) 0 0" >proc/900000$1/stat
	echo "voluntary_ctxt_switches: ${4:-1}" >proc/900000$1/status
}
at() { [ $tick = $1 ]; }
dies() { rm -r proc/9000001; }
pacemaker_ends() { rm -f systemd/units/*; }
kill() { echo "$2 $(cat proc/$3/comm)" >>calls; [ $2 != KILL ] || rm -r proc/$3; }
systemctl() {
	case $* in
	is-enabled*) echo "${boot-enabled}" ;;
	*is-active*) [ -z "${stopping-}" ] ;;
	*is-enabled*) [ -n "${arbiter-}" ] ;;
	*' start corosync') echo start corosync >>calls; [ $((broken -= 1)) -lt 0 ] && each='is 1 corosync S $tick' && is 1 corosync S 0 && echo 9000001 >corosync.pid ;;
	*' start '*) echo "$2 $3" >>calls ;;
	esac
}
stop() { rm systemd/transient/*; }
systemd_run() { touch systemd/transient/hrun-guard-wanted.service; }
ip() { echo "$2 $4" >>calls; }
set_option() { echo "<nvpair name=\"$1\" value=\"$2\"/>" >cib.xml; }
timeout() { case $* in *cmapctl*) echo "$4" >>calls ;; esac; }
sleep() { [ $((tick += 1)) -le 8 ] && { eval "$each" || :; }; }
mkdir -p proc/self/ns systemd/units systemd/transient && touch pids calls && ln -s "$PWD/pids" proc/self/ns/pid
ln -s id systemd/units/invocation:pacemaker.service
echo 9000001 >corosync.pid
is 1 corosync S; is 2 pacemakerd S; is 3 pacemaker-contr S
tick=0 broken=0 each=:
`

// run runs a script on a simulated node, and returns its output and what it did.
func run(t *testing.T, setup, script string) (printed, calls string) {
	t.Helper()
	dir := t.TempDir()
	script = strings.NewReplacer("/proc/", "proc/", "/sys/", "sys/", "/run/", "", "/var/lib/pacemaker/cib/", "", "systemd-run", "systemd_run").Replace(script)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", fakes+setup+"\n"+script)
	cmd.Dir = dir
	out, _ := cmd.CombinedOutput() // systemd ignores the status
	did, err := os.ReadFile(filepath.Join(dir, "calls"))
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out), string(did)
}

func TestGuard(t *testing.T) {
	const (
		lively    = "is 1 corosync S $tick; "
		started   = "start corosync\nstart pacemaker\n"
		crashed   = "at 2 && dies && pacemaker_ends && broken=1 && is 4 haproxy S && echo 9000004 >haproxy.pid; "
		released  = "flush 192.0.2.9\nTERM haproxy\n"
		restarted = "KILL corosync\n" + started
	)
	guard := Guard{VIPs: []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.9/24")}}}
	for name, c := range map[string]struct{ each, want string }{
		"healthy":                {lively, ""},
		"waiting for a CPU":      {"is 1 corosync R 1 $((tick / 4))", ""},
		"short pauses":           {"is 1 corosync T $((tick / 3))", ""},
		"pacemaker is frozen":    {lively + "is 2 pacemakerd T; is 3 pacemaker-contr T", ""},
		"pacemaker dies":         {lively + "pacemaker_ends", ""},
		"stopped in order":       {"at 2 && pacemaker_ends && dies && rm corosync.pid", ""},
		"dies without pacemaker": {"at 2 && pacemaker_ends; at 3 && dies", ""},
		"frozen":                 {"at 1 && is 1 corosync T", restarted},
		"deadlocks":              {":", restarted},
		"spins":                  {"[ ! -e proc/9000001 ] || is 1 corosync R 1 $((tick * 2))", restarted},
		"dies":                   {"at 2 && dies", started},
		"its id is reused":       {"at 2 && is 1 sshd T", started},
		"exits before pacemaker": {"at 2 && dies && rm corosync.pid", started},
		"pacemaker ends with it": {"at 2 && dies && pacemaker_ends", started},
		"fails to start twice":   {"at 2 && dies && pacemaker_ends && broken=2", "start corosync\nstart corosync\n" + started},
		"with an arbiter":        {"at 2 && dies && arbiter=yes", "start corosync\nstart corosync-qdevice\nstart pacemaker\n"},
		"disabled":               {"at 2 && dies && boot=disabled", ""},
		"masked":                 {"at 2 && dies && boot=masked", ""},
		"dies during a stop":     {"at 2 && stop && stopping=yes && dies", ""},
		"dies after a new start": {"at 2 && stop; at 3 && dies", started},
		"stopped after a crash":  {crashed + "at 3 && stop", "start corosync\n" + released},
		"stopped in maintenance": {crashed + "at 3 && stop && set_option maintenance-mode true", "start corosync\n"},
		"stopped after that":     {crashed + "at 3 && stop && set_option maintenance-mode false", "start corosync\n" + released},
		"stop cancels the start": {crashed + "at 3 && stop && rm corosync.pid", "start corosync\n" + released},
		"stopped once repaired": {crashed + "at 3 && is 1 corosync S && ln -s id systemd/units/invocation:pacemaker.service; " +
			"at 4 && stop && pacemaker_ends && dies && rm corosync.pid", "start corosync\n"},
		"on the active node": {"at 2 && dies && is 4 haproxy S && echo 9000004 >haproxy.pid",
			"start corosync\nquorum.cancel_wait_for_all\nstart pacemaker\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if out, got := run(t, "each='"+c.each+"'", guard.program()); got != c.want {
				t.Errorf("did\n%swant\n%s%s", got, c.want, out)
			}
		})
	}
}

func TestGuardSaysOnceThatItStartsNoDisabledUnit(t *testing.T) {
	out, _ := run(t, "each='at 2 && dies && boot=disabled'", Guard{}.program())
	if strings.Count(out, "the cluster is disabled") != 1 {
		t.Errorf("printed %q", out)
	}
}

func TestAwake(t *testing.T) {
	const found = "pacemaker-based\n"
	for setup, want := range map[string]string{
		"is 4 pacemaker-based S": "",
		"is 4 pacemaker-based R": "",
		"is 4 pacemaker-based T": found,
		"is 4 pacemaker-based S; echo get_signal >proc/9000004/wchan":      found,
		"is 4 pacemaker-based T; ln -sf ../comm proc/9000004/ns/pid":       "", // in a container
		"is 4 pacemaker-based T; echo 0::/user.slice >proc/9000004/cgroup": "",
		"is 4 corosync T; echo 0::/ >proc/9000004/cgroup":                  "corosync\n",
	} {
		got, _ := run(t, setup, string(Awake{}.Probe()))
		change, err := Awake{}.Plan(got)
		if got != want || err != nil || change.Empty() != (want == "") {
			t.Errorf("%s: printed %q, %d steps, %v", setup, got, len(change.Steps), err)
		}
		if change.Empty() {
			continue
		}
		if out, did := run(t, setup, string(change.Script())); !strings.Contains(did, "CONT "+want) || strings.Contains(did, "KILL") {
			t.Errorf("%s: did\n%s%s", setup, did, out)
		}
	}
}
