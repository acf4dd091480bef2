package files

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/waittest"
)

// extend appends to the configuration.
func (a *agent) extend(text string) {
	a.t.Helper()
	old, err := os.ReadFile(filepath.Join(a.dir, "haproxy.cfg"))
	if err != nil {
		a.t.Fatal(err)
	}
	a.write("haproxy.cfg", string(old)+text)
}

func (a *agent) awaitAnswer(word string) {
	a.t.Helper()
	for end := time.Now().Add(time.Minute); a.answer() != word; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			a.t.Fatalf("the answer is %q, want %q", a.answer(), word)
		}
	}
}

// bindTakenPort adds a fault that "haproxy -c" does not find.
func (a *agent) bindTakenPort() {
	a.t.Helper()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { _ = taken.Close() })
	a.extend("  bind " + taken.Addr().String() + "\n")
}

func TestAgentReportsFailedReload(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.want("start", success)
	a.configure("two")
	a.bindTakenPort()
	if out := a.want("reload", generic); !strings.Contains(out, "[ALERT]") || !strings.Contains(out, "haproxy.cfg:11") {
		t.Errorf("reload said %q", out)
	}
	a.occupy(1, "unix", filepath.Join(a.dir, "run", "admin.sock"), "show version\n")
	a.want("monitor", success)
	a.awaitAnswer("one")
	a.configure("three")
	a.want("reload", success)
	a.awaitAnswer("three")
}

func TestAgentDiagnosisNeverStarts(t *testing.T) {
	t.Parallel()
	script, err := Text("ocf/haproxy")
	if err != nil {
		t.Fatal(err)
	}
	_, functions, _ := strings.Cut(script, "\nalerts() (")
	functions, _, _ = strings.Cut("alerts() ("+functions, "\n# reload ")
	for extra, want := range map[string]string{"": "", "global\n  chroot /proc/missing\n": "its chroot /proc/missing is not a directory\n"} {
		a := newAgent(t)
		a.write("haproxy.cfg", "listen a\n  bind "+filepath.Join(a.dir, "a.sock")+"\n"+extra)
		// This stand-in drops the time limit, so haproxy has to end by itself.
		cmd := exec.Command("sh", "-c", `timeout() { shift 3; command timeout 60 "$@"; echo $? >status; }; `+functions+"\nalerts; cat status")
		cmd.Dir, cmd.Env = a.dir, append(os.Environ(), "OCF_RESKEY_binary=/usr/sbin/haproxy", "OCF_RESKEY_config=haproxy.cfg")
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != want+"1\n" {
			t.Errorf("%q: %v: %s", extra, err, out)
		}
	}
}

func TestAgentInheritsHaproxy(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/haproxy")
	a := newAgent(t)
	if err := os.Mkdir(filepath.Join(a.dir, "run"), 0o755); err != nil {
		t.Fatal(err)
	}
	a.extend("global\n  daemon\n")
	if err := exec.Command("/usr/sbin/haproxy", "-f", filepath.Join(a.dir, "haproxy.cfg"), "-p", a.pidfile).Run(); err != nil {
		t.Fatal(err)
	}
	a.want("monitor", success)
	a.configure("two")
	a.bindTakenPort()
	a.want("reload", generic)
	a.want("monitor", success)
	a.awaitAnswer("one")
	for _, word := range []string{"three", "four"} {
		a.configure(word)
		a.want("reload", success)
		a.want("monitor", success)
		a.awaitAnswer(word)
	}
	a.want("stop", success)
	a.awaitAnswer("")
}

// startAsAnotherAgent starts a daemon with the environment of the agent that this one replaces, and
// returns its process ID. variables override that environment.
func (a *agent) startAsAnotherAgent(pidfile string, flags []string, variables ...string) (pid string) {
	a.t.Helper()
	if err := os.MkdirAll(filepath.Join(a.dir, "run"), 0o755); err != nil {
		a.t.Fatal(err)
	}
	pidfile = filepath.Join(a.dir, pidfile)
	cmd := exec.Command("haproxy", slices.Concat(flags, []string{"-p", pidfile, "-D", "--", a.dir + "//haproxy.cfg"})...)
	cmd.Env = slices.Concat(a.env, []string{"OCF_RESOURCE_PROVIDER=heartbeat", "OCF_RESOURCE_TYPE=haproxy"}, variables)
	if err := cmd.Run(); err != nil {
		a.t.Fatal(err)
	}
	a.awaitAnswer("one")
	text, err := os.ReadFile(pidfile)
	if err != nil {
		a.t.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}

func runs(pid string) bool {
	command, _ := os.ReadFile("/proc/" + pid + "/cmdline")
	return len(command) > 0
}

// It would otherwise keep its ports, and serve some clients with the old configuration.
func TestAgentReplacesTheHaproxyOfItsPredecessor(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "haproxy")
	for name, c := range map[string]struct {
		pidfile string
		flags   []string
		beside  bool // this agent's own runs already
		monitor int
		action  string
	}{
		"a daemon":         {"pid", nil, false, success, "reload"},
		"a master":         {"pid", []string{"-W"}, false, success, "reload"},
		"another pid file": {"other", nil, false, generic, "start"},
		"beside its own":   {"other", nil, true, success, "reload"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newAgent(t)
			if c.beside {
				a.want("start", success)
			}
			old := a.startAsAnotherAgent(c.pidfile, c.flags)
			a.want("monitor", c.monitor)
			a.configure("two")
			a.want(c.action, success)
			waittest.Until(t, "the old haproxy ends", func() bool { return !runs(old) })
			a.awaitAnswer("two")
			a.want("monitor", success)
		})
	}
}

// haproxy enters its chroot after it has stopped the one that it replaces.
func TestAgentReportsAReplacementThatCannotRun(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "haproxy")
	a := newAgent(t)
	a.extend(patient)
	a.startAsAnotherAgent("pid", nil)
	a.configure("two")
	a.extend("global\n  chroot '/proc/missing'\n")
	a.want("reload", generic)
	a.awaitAnswer("one")

	// The agent does not test a relative path. An open connection keeps the old process alive.
	a.occupy(1, "tcp", "127.0.0.1:"+strconv.Itoa(a.port), request)
	a.configure("two")
	a.extend("global\n  chroot missing\n")
	a.want("reload", generic)
}

func TestAgentInheritsOnlyItsOwnPidFile(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "/usr/sbin/haproxy")
	a := newAgent(t)
	a.want("start", success)
	a.extend("global\n  daemon\n")
	if err := exec.Command("/usr/sbin/haproxy", "-f", filepath.Join(a.dir, "haproxy.cfg"), "-p", a.pidfile+".test").Run(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(a.pidfile + ".test")
	if err != nil {
		t.Fatal(err)
	}
	other := strings.TrimSpace(string(text))
	defer func() { _ = exec.Command("sh", "-c", "kill "+other).Run() }()
	a.want("stop", success)
	if !runs(other) {
		t.Error("it has been stopped")
	}
}

// Under pacemaker, the agent's shell is called haproxy too, and has the same environment.
func TestAgentDoesNotCountItself(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	shell := filepath.Join(a.dir, "haproxy")
	if err := os.Symlink("/bin/sh", shell); err != nil {
		t.Fatal(err)
	}
	cmd := &exec.Cmd{Path: shell, Args: []string{"/bin/sh", "ocf/haproxy", "monitor"}}
	cmd.Env = slices.Concat(a.env, []string{"OCF_RESOURCE_PROVIDER=heartbeat", "OCF_RESOURCE_TYPE=haproxy"})
	out, _ := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != notRunning {
		t.Errorf("monitor returned %d, want %d: %s", code, notRunning, out)
	}
}

func TestAgentLeavesOtherResourcesAlone(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "haproxy")
	for _, variable := range []string{"OCF_RESOURCE_PROVIDER=site", "OCF_RESOURCE_TYPE=anything", "OCF_RESKEY_config=/etc/other.cfg"} {
		t.Run(variable, func(t *testing.T) {
			a := newAgent(t)
			other := a.startAsAnotherAgent("other", nil, variable)
			defer func() { _ = exec.Command("sh", "-c", "kill "+other).Run() }()
			a.want("monitor", notRunning)
			a.want("stop", success)
			if !runs(other) {
				t.Error("it has been stopped")
			}
		})
	}
}

func TestAgentLogsFromChroot(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	a := newAgent(t)
	log, err := net.ListenPacket("unixgram", filepath.Join(a.dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	a.extend("  log /dev/log local0\n  option httplog\nglobal\n  chroot " + a.dir + "/root\n")
	cmd := exec.Command("unshare", "--mount", "sh", "-ec", `mount -t tmpfs tmpfs /dev
mknod /dev/null c 1 3
ln -s "$1/log" /dev/log
sh ocf/haproxy start
sh ocf/haproxy reload
curl -s --noproxy '*' "http://127.0.0.1:$2/logged"
sh ocf/haproxy stop
! mountpoint "$1/root/dev/log"`, "sh", a.dir, strconv.Itoa(a.port))
	cmd.Env = a.env
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	_ = log.SetDeadline(time.Now().Add(waittest.Limit))
	for line := make([]byte, 1024); !strings.Contains(string(line), "GET /logged"); {
		if _, _, err := log.ReadFrom(line); err != nil {
			t.Fatalf("the request was not logged: %v", err)
		}
	}
}
