//go:build lab

package lab

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLabTemporal(t *testing.T) {
	l := newLab(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) { l.reset(t); test(t) })
	}
	run("each machine reaches only its own hosts", l.testIsolation)
	for _, s := range scenarios() {
		run(s.name, func(t *testing.T) { l.testBothEngines(t, s) })
	}
	run("a worker with another playbook refuses", l.testRefusal)
	run("cancel stops the scripts", l.testCancel)
	run("attach needs no project", l.testAttach)
	run("the database has no secret", l.testSecrets)
}

func (l *lab) testIsolation(t *testing.T) {
	for m, own := range map[*machine][]*host{l.client: nil, l.north.machine: l.hosts[:2], l.south.machine: l.hosts[2:], l.control: l.hosts} {
		for _, h := range l.hosts {
			if got, want := m.reaches(h.address), slices.Contains(own, h); got != want {
				t.Errorf("%s reaches %s: %t, want %t", m.dir, h.name, got, want)
			}
			if m.reaches(h.Address) {
				t.Errorf("%s reaches %s at its address outside the lab", m.dir, h.name)
			}
		}
	}
	for _, s := range []*site{l.north, l.south} {
		want, err := s.namespace.Stat()
		check(t, err)
		got, err := os.Stat(fmt.Sprintf("/proc/%d/ns/net", s.worker.cmd.Process.Pid))
		check(t, err)
		if !os.SameFile(got, want) {
			t.Errorf("the worker of %s is not in its network", s.queue)
		}
	}
}

// reaches reports whether an SSH server answers.
func (n *network) reaches(address string) bool {
	banner := make([]byte, 4)
	return n.inside(func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		defer conn.Close()
		_, err = io.ReadFull(conn, banner)
		return err
	}) == nil && string(banner) == "SSH-"
}

// scenario is a series of runs on fresh hosts, with what they must leave behind.
type scenario struct {
	name  string
	runs  []run
	files map[string]string
	order string // of the steps, unless they run in parallel
}

type run struct {
	args   string
	status int
}

// on returns the same files, as pairs of name and content, for each of the hosts.
func on(hosts string, files ...string) map[string]string {
	all := map[string]string{}
	for _, host := range strings.Fields(hosts) {
		for pair := range slices.Chunk(files, 2) {
			all[host+"/"+pair[0]] = pair[1]
		}
	}
	return all
}

const everywhere = "n1 n2 s1 s2"

func scenarios() []scenario {
	return []scenario{{
		name:  "check, apply, and nothing left to do",
		runs:  []run{{"service --check --diff --exit-code", 3}, {"service", 0}, {"service --check --exit-code", 0}},
		files: on(everywhere, "conf", "new", "log", "restart"),
	}, {
		name:  "limit",
		runs:  []run{{"service --limit n2,s1", 0}},
		files: on("n2 s1", "conf", "new", "log", "restart"),
	}, {
		name:  "failures in both queues exceed the threshold",
		runs:  []run{{"service --serial 1 --max-fail-percentage 30 -e service.broken=s1,n2", 2}},
		files: on("n1", "conf", "new", "log", "restart"),
	}, {
		name:  "failures stay within the threshold",
		runs:  []run{{"service --serial 1 --max-fail-percentage 30 -e service.broken=n2", 2}},
		files: on("n1 s1 s2", "conf", "new", "log", "restart"),
		order: "restart@n1 restart@s1 restart@s2",
	}, {
		name:  "rolling update",
		runs:  []run{{"rolling", 0}},
		files: on(everywhere, "conf", "new", "log", "drain restart undrain"),
		order: "drain@s2 restart@s2 undrain@s2 drain@n2 restart@n2 undrain@n2 drain@n1 restart@n1 undrain@n1 drain@s1 restart@s1 undrain@s1",
	}, {
		name:  "facts and results",
		runs:  []run{{"elect", 0}},
		files: on(everywhere, "members", "id-of-n1 id-of-s2"),
	}, {
		name:  "playbook with hostvars and a handler",
		runs:  []run{{"site.yml --check --diff", 0}, {"site.yml", 0}},
		files: on(everywhere, "members", "id-of-n1 id-of-s1 id-of-n2 id-of-s2", "log", "restart"),
	}}
}

// outcome is what a user sees after a run.
type outcome struct {
	Events map[string][]event
	Files  map[string]string
}

func (l *lab) outcome(p *process) outcome { return outcome{p.events(), l.files()} }

func (l *lab) testBothEngines(t *testing.T, s scenario) {
	outcomes := map[string][]outcome{}
	for _, engine := range []string{inProcess, temporal} {
		l.reset(t)
		for _, r := range s.runs {
			outcomes[engine] = append(outcomes[engine], l.outcome(l.apply(t, engine, strings.Fields(r.args)...).exits(r.status)))
		}
		l.expectFiles(t, s.files)
		if got := l.order(); s.order != "" && got != s.order {
			t.Errorf("%s has taken the steps %s, want %s", engine, got, s.order)
		}
	}
	if diff := cmp.Diff(outcomes[inProcess], outcomes[temporal]); diff != "" {
		t.Errorf("(-in process +Temporal):\n%s", diff)
	}
}

func (l *lab) expectFiles(t *testing.T, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, l.files()); diff != "" {
		t.Errorf("the hosts' files (-want +got):\n%s", diff)
	}
}

func (l *lab) testRefusal(t *testing.T) {
	path := filepath.Join(l.south.dir, "site.yml")
	original := read(path)
	check(t, os.WriteFile(path, []byte(strings.ReplaceAll(original, "/srv/members", "/srv/others")), 0o644))
	if p := l.apply(t, temporal, "site.yml").exits(1); !p.printed(l.south.queue) {
		t.Error("the error does not name the queue")
	}
	l.expectFiles(t, on(""))
	check(t, os.WriteFile(path, []byte(original), 0o644))
}

func (l *lab) testCancel(t *testing.T) {
	for _, how := range []string{"command", "interrupt"} {
		l.reset(t)
		l.hold(t, "slow")
		p := l.apply(t, temporal, "slow", "--id", how)
		awaitStart(t, "slow", l.hosts...)
		if how == "command" {
			l.client.start(t, temporal, "cancel", how).exits(0)
			if !p.exits(130).printed("the run was canceled") {
				t.Error("the client does not say that the run was canceled")
			}
		} else {
			check(t, p.cmd.Process.Signal(syscall.SIGINT))
			p.exits(130)
		}
		for _, h := range l.hosts {
			if h.runs(h.starts("slow")[0]) {
				t.Errorf("after the %s, the script still runs on %s", how, h.name)
			}
		}
		l.expectFiles(t, on(everywhere, "conf", "new"))
	}
	l.apply(t, temporal, "service").exits(0) // the locks are free, and the handler is pending
	l.expectFiles(t, on(everywhere, "conf", "new", "log", "restart"))
}

func (l *lab) testAttach(t *testing.T) {
	want := l.outcome(l.apply(t, inProcess, "slow.yml").exits(0))
	l.reset(t)
	release := l.hold(t, "slow")
	l.apply(t, temporal, "slow.yml", "--detach", "--id", "detached").exits(0)
	awaitStart(t, "slow", l.hosts...)
	other := l.newMachine(t, "other")
	other.dir = t.TempDir()
	p := other.start(t, temporal, "attach", "detached")
	p.awaitText("configure")
	release()
	if diff := cmp.Diff(want, l.outcome(p.exits(0))); diff != "" {
		t.Errorf("(-in process +attached):\n%s", diff)
	}
	l.expectFiles(t, on(everywhere, "conf", "new", "log", "slow last restart"))
}
