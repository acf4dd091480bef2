package guard

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/maintenance"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const configuration = `<cib>
  <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
    <nvpair id="a" name="ip" value="192.0.2.9"/>
  </primitive>
  <primitive id="extra-6">
    <nvpair name="ip" value="2001:db8::9" id="c"/>
  </primitive>
  <primitive id="foreign">
    <nvpair id="d" name="ip" value="192.0.2.7"/>
  </primitive>
</cib>
`

// fakes replaces all that acts. A process is a directory, and "is" writes it: the last
// digit of its id, its name, state, count of sleeps, and seconds of CPU time. The node has
// all addresses until it deletes them, and another machine takes them if $taken succeeds.
const fakes = `is() {
	mkdir -p proc/900000$1/ns && cp -P proc/self/ns/pid proc/900000$1/ns/
	echo $2 >proc/900000$1/comm
	echo 0::/system.slice/pacemaker.service >proc/900000$1/cgroup
	echo "1 ($2) $3 1 1 1 0 0 0 0 0 0 0 $((${5:-0} * 100)) 0 0" >proc/900000$1/stat
	echo "voluntary_ctxt_switches: ${4:-1}" >proc/900000$1/status
}
kill() { echo "kill $(cat proc/$3/comm)" >>calls; rm -r proc/$3; }
ip() { case $* in *show*) grep -q "del $5/" calls || echo "2: eth0 inet $5/24 scope global" ;; *) echo "del $3 $5" >>calls ;; esac; }
perl() { echo >>asked; [ $(wc -l <asked) -le 40 ] || command kill $$; if eval "${taken-}"; then echo "$4 $5 02:00:00:00:00:02"; fi; }
systemctl() { case $* in 'show '*' pacemaker') echo active ;; show*) echo inactive ;; *) echo "$*" >>calls ;; esac; }
timeout() { shift; case $* in *crmadmin*) echo "${controller-S_PENDING}" ;; *cmapctl*) echo "$3" >>calls ;; *) "$@" ;; esac; }
sleep() { [ $((tick += 1)) -le 8 ] && eval "$each"; }
mkdir -p proc/self/ns && touch pids calls && ln -s "$PWD/pids" proc/self/ns/pid
tick=0
`

const (
	released = "del 192.0.2.9/24 eth0\ndel 2001:db8::9/24 eth0\nstop --no-block haproxy\n"
	stack    = "is 1 corosync S; is 2 pacemakerd S; is 3 pacemaker-contr S\n"
)

// run runs a script on a simulated node, and returns its output and what it did.
func run(t *testing.T, cib, setup, script string, args ...string) (printed, calls string) {
	t.Helper()
	dir := t.TempDir()
	taskstest.Files(map[string]string{"cib.xml": cib})(t, dir+"/")
	script = strings.NewReplacer("/proc/", "proc/", "/sys/", "sys/", "/run/", "", maintenance.CIB, "cib.xml").Replace(script)
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", fakes + setup + "\n" + script, "hrun-guard"}, args...)...)
	cmd.Dir = dir
	out, _ := cmd.CombinedOutput() // systemd ignores the status
	did, err := os.ReadFile(filepath.Join(dir, "calls"))
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out), string(did)
}

func program() string {
	return Guard{VIPs: []netip.Addr{netip.MustParseAddr("192.0.2.9")}, Address: "vip", Proxy: "proxy", Extra: "extra-", Unit: true}.program()
}

func TestWatch(t *testing.T) {
	const (
		lively = "is 1 corosync S $tick; "
		all    = "kill corosync\nkill pacemakerd\nkill pacemaker-contr\n" + released
	)
	for name, c := range map[string]struct{ each, want string }{
		"healthy":           {lively, ""},
		"waiting for a CPU": {"is 1 corosync R 1 $((tick / 4))", ""},
		"short pauses":      {"is 1 corosync T $((tick / 3))", ""},
		"traced":            {lively + "is 3 pacemaker-contr t $tick", ""},
		"in a container":    {lively + "is 4 corosync T; ln -sf ../comm proc/9000004/ns/pid", ""},
		"a namesake":        {lively + "is 4 corosync S; echo 0::/user.slice >proc/9000004/cgroup", ""},
		"in the root cgroup": {lively + "[ $tick != 1 ] || { is 4 corosync T; echo 0::/ >proc/9000004/cgroup; }",
			"kill corosync\nkill pacemakerd\nkill pacemaker-contr\n" + released},
		"a namesake with cgroup 1": {lively + `is 4 corosync S; printf "1:name=systemd:/user.slice\n0::/\n" >proc/9000004/cgroup`, ""},
		"nobody takes over":        {"taken=false; [ $tick != 1 ] || is 1 corosync T", "kill corosync\nkill pacemakerd\nkill pacemaker-contr\n"},
		"another takes over later": {`taken="[ \$(wc -l <asked) -ge 30 ]"; [ $tick != 1 ] || is 1 corosync T`, all},
		"pacemaker is joining":     {lively + "touch hrun-guard.unmanaged", released},
		"pacemaker has joined":     {lively + "touch hrun-guard.unmanaged; controller=S_NOT_DC", ""},
		"corosync stopped":         {"[ $tick != 1 ] || is 1 corosync T", all},
		"corosync deadlocks":       {":", all},
		"corosync spins":           {"[ ! -e proc/9000001 ] || is 1 corosync R 1 $((tick * 2))", all},
		"pacemakerd stopped":       {lively + "[ $tick != 1 ] || is 2 pacemakerd T", "kill pacemakerd\n"},
		"controller frozen": {lively + "[ $tick != 1 ] || echo get_signal >proc/9000003/wchan",
			"kill pacemaker-contr\nkill pacemakerd\n" + released},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if out, got := run(t, configuration, stack+"each='"+c.each+"'", program(), "watch"); got != c.want {
				t.Errorf("did\n%swant\n%s%s", got, c.want, out)
			}
		})
	}
}

func TestHooks(t *testing.T) {
	const orphan, killed = "is 2 pacemakerd S\n", "kill pacemakerd\n"
	for name, c := range map[string]struct{ hook, setup, old, now, want string }{
		"corosync stops":         {"corosync-stopped", "SERVICE_RESULT=success", "", "", ""},
		"corosync stops first":   {"corosync-stopped", orphan + "SERVICE_RESULT=success", "", "", killed + released},
		"corosync dies":          {"corosync-stopped", "SERVICE_RESULT=signal", "", "", released},
		"nobody takes over":      {"corosync-stopped", orphan + "SERVICE_RESULT=signal taken=false", "", "", killed},
		"only one VIP is taken":  {"corosync-stopped", `SERVICE_RESULT=signal taken='[ $5 = 192.0.2.9/24 ]'`, "", "", "del 192.0.2.9/24 eth0\n"},
		"cannot listen":          {"corosync-stopped", "SERVICE_RESULT=signal; perl() { return 127; }", "", "", ""},
		"no saved configuration": {"corosync-stopped", "SERVICE_RESULT=signal", configuration, "", "del 192.0.2.9/24 eth0\nstop --no-block haproxy\n"},
		"the last node is back":  {"corosync-started", "touch hrun-guard.unmanaged", "", "", "quorum.cancel_wait_for_all\n"},
		"corosync starts":        {"corosync-started", "", "", "", ""},
		"corosync is back": {"corosync-started", "printf 'pacemaker\npacemaker\n' >hrun-guard.units",
			"", "", "start --no-block pacemaker\n"},
		"pacemaker stops":      {"pacemaker-stopped", "EXIT_STATUS=0", "", "", ""},
		"only pacemakerd dies": {"pacemaker-stopped", "is 3 pacemaker-contr S; EXIT_STATUS=KILL", "", "", ""},
		"pacemaker dies":       {"pacemaker-stopped", "is 3 pacemaker-contr Z; EXIT_STATUS=KILL", "", "", released},
		"pacemaker gives up":   {"pacemaker-stopped", "EXIT_STATUS=100", "", "", released},
	} {
		if out, got := run(t, strings.Replace(configuration, c.old, c.now, 1), c.setup, program(), c.hook); got != c.want {
			t.Errorf("%s: did\n%swant\n%s%s", name, got, c.want, out)
		}
	}
}

func TestRejoinAfterHandover(t *testing.T) {
	var script string
	for _, hook := range []string{"stopped", "stopped", "started"} {
		script += "(set -- corosync-" + hook + "\n" + program() + ")\n"
	}
	want := released + "start --no-block pacemaker\n"
	if out, got := run(t, configuration, "SERVICE_RESULT=signal", script); got != want {
		t.Errorf("did\n%swant\n%s%s", got, want, out)
	}
}

func TestOnce(t *testing.T) {
	const lively = `each='is 1 corosync S $((tick + 1))'; `
	for setup, want := range map[string]string{"": "", "is 2 pacemakerd T": "kill pacemakerd\n"} {
		if out, got := run(t, configuration, stack+lively+setup, program(), "once"); got != want {
			t.Errorf("%s: did\n%swant\n%s%s", setup, got, want, out)
		}
	}
}

func TestAwake(t *testing.T) {
	for state, want := range map[string]string{"S": "", "R": "", "T": "pacemaker-based\n"} {
		got, _ := run(t, "", stack+fmt.Sprint("is 4 pacemaker-based ", state), string(Awake{}.Probe()))
		if change, err := (Awake{}).Plan(got); got != want || err != nil || change.Empty() != (want == "") {
			t.Errorf("%s: printed %q, %d steps, %v", state, got, len(change.Steps), err)
		}
	}
}
