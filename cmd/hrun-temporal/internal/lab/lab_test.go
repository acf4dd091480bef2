//go:build lab

package lab

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
)

// patience only ends tests that would hang.
const patience = 2 * time.Minute

// lab is a server, two sites with two hosts each, and two machines for the user.
type lab struct {
	server       *servertest.Server
	bin, key     string
	hosts        []*host // n1, n2, s1 and s2
	north, south *site
	client       *machine // reaches no host
	control      *machine // reaches all hosts, for the in-process engine
}

// site is a machine that reaches the hosts of one queue.
type site struct {
	*machine
	queue  string
	hosts  []*host
	worker *process
}

func newLab(t *testing.T) *lab {
	l := &lab{server: servertest.Start(t, servertest.Options{}), bin: t.TempDir(), key: filepath.Join(t.TempDir(), "temporal.key")}
	self, err := os.Executable()
	check(t, err)
	for _, engine := range []string{inProcess, temporal} {
		check(t, os.Symlink(self, filepath.Join(l.bin, engine)))
	}
	l.hosts = []*host{newHost(t, "n1", "127.0.1.1"), newHost(t, "n2", "127.0.1.2"), newHost(t, "s1", "127.0.2.1"), newHost(t, "s2", "127.0.2.2")}
	l.client, l.control = l.newMachine(t, "client"), l.newMachine(t, "control", l.hosts...)
	l.client.start(t, temporal, "keygen", l.key).exits(0)
	l.north, l.south = l.newSite(t, "north-site", l.hosts[:2]), l.newSite(t, "south-site", l.hosts[2:])
	return l
}

func (l *lab) newSite(t *testing.T, queue string, hosts []*host) *site {
	s := &site{machine: l.newMachine(t, queue, hosts...), queue: queue, hosts: hosts}
	s.startWorker(t)
	return s
}

func (s *site) startWorker(t *testing.T) {
	s.worker = s.start(t, temporal, "worker", "--queue", s.queue)
	s.worker.awaitText("serves queue")
}

// apply starts a run with JSON output, on the machine from which the engine is used.
func (l *lab) apply(t *testing.T, engine string, args ...string) *process {
	t.Helper()
	m := map[string]*machine{inProcess: l.control, temporal: l.client}[engine]
	return m.start(t, engine, slices.Concat([]string{"apply", "-i", "hosts.ini", "--output", "json"}, args)...)
}

// host is an SSH server with its own files.
type host struct {
	*sandbox.Host
	name, address string // as in the inventory
}

func newHost(t *testing.T, name, ip string) *host {
	started, err := sandbox.Start(sandbox.Memory)
	check(t, err)
	t.Cleanup(func() { check(t, started.Close()) })
	h := &host{started, name, ip + ":22"}
	h.write(t, "/run/step", read("testdata/step.sh"))
	h.write(t, "/run/id", "id-of-"+name)
	return h
}

func (h *host) write(t *testing.T, path, text string) {
	t.Helper()
	check(t, os.WriteFile(h.Root()+path, []byte(text), 0o644))
	check(t, os.Chmod(h.Root()+path, 0o644)) // whatever the umask
}

func (h *host) read(path string) string { return read(h.Root() + path) }

// log returns the steps that have run to their end.
func (h *host) log() string { return strings.Join(strings.Fields(h.read("/srv/log")), " ") }

// starts returns the process IDs of a step, one for each time that it has started.
func (h *host) starts(step string) []string {
	return strings.Fields(h.read("/tmp/" + step + ".started"))
}

func (h *host) runs(pid string) bool { return h.read("/proc/"+pid+"/cmdline") != "" }

// hold makes a step wait on all hosts, until the result is called.
func (l *lab) hold(t *testing.T, step string) (release func()) {
	for _, h := range l.hosts {
		h.write(t, "/tmp/"+step+".hold", "")
	}
	return func() {
		for _, h := range l.hosts {
			check(t, os.Remove(h.Root()+"/tmp/"+step+".hold"))
		}
	}
}

func awaitStart(t *testing.T, step string, hosts ...*host) {
	t.Helper()
	for _, h := range hosts {
		await(t, "step "+step+" on "+h.name, func() bool { return len(h.starts(step)) > 0 })
	}
}

// reset removes all that runs have left on the hosts, including hrun's state.
func (l *lab) reset(t *testing.T) {
	for _, h := range l.hosts {
		for _, dir := range []string{"/srv", "/tmp", "/home/" + sandbox.User} {
			paths, _ := filepath.Glob(h.Root() + dir + "/*")
			for _, path := range paths {
				check(t, os.RemoveAll(path))
			}
		}
	}
}

// files returns the words in the files of /srv, by "HOST/NAME".
func (l *lab) files() map[string]string {
	all := map[string]string{}
	for _, h := range l.hosts {
		paths, _ := filepath.Glob(h.Root() + "/srv/*")
		for _, path := range paths {
			all[h.name+"/"+filepath.Base(path)] = strings.Join(strings.Fields(read(path)), " ")
		}
	}
	return all
}

// order returns the steps of all hosts as "STEP@HOST", by the time of their end.
func (l *lab) order() string {
	var steps []string
	for _, h := range l.hosts {
		for _, timed := range strings.Fields(h.read("/tmp/times")) {
			steps = append(steps, timed+"@"+h.name)
		}
	}
	slices.Sort(steps)
	for i := range steps {
		_, steps[i], _ = strings.Cut(steps[i], ":")
	}
	return strings.Join(steps, " ")
}

// read returns nothing for a file that is missing.
func read(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("gave up waiting for %s", what)
		}
	}
}
