//go:build lab

package lab

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// machine is where hrun runs: a network, a home directory with an SSH key, and a copy of
// the project.
type machine struct {
	*network
	lab       *lab
	home, dir string
	wrapper   []string // the command that starts its processes, if any
}

// newMachine returns a machine that reaches the server, and can log in to those hosts.
func (l *lab) newMachine(t *testing.T, name string, hosts ...*host) *machine {
	m := &machine{network: newNetwork(t), lab: l, home: t.TempDir()}
	m.dir = filepath.Join(m.home, name)
	check(t, os.CopyFS(m.dir, os.DirFS("testdata/project")))
	key := filepath.Join(m.home, ".ssh", "id_ed25519")
	check(t, os.Mkdir(filepath.Dir(key), 0o700))
	check(t, exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).Run())
	m.forward("127.0.0.1:7233", l.server.Address)
	for _, h := range hosts {
		m.forward(h.address, h.Address)
		h.write(t, "/run/authorized_keys", h.read("/run/authorized_keys")+read(key+".pub"))
	}
	return m
}

// process is a command on a machine.
type process struct {
	t              *testing.T
	cmd            *exec.Cmd
	stdout, stderr transcript
	exited         chan struct{}
}

// start starts an engine, and kills it when the test ends.
func (m *machine) start(t *testing.T, engine string, args ...string) *process {
	t.Helper()
	return m.feed(t, "", engine, args...)
}

// feed is like start, with standard input.
func (m *machine) feed(t *testing.T, stdin, engine string, args ...string) *process {
	t.Helper()
	words := slices.Concat(m.wrapper, []string{filepath.Join(m.lab.bin, engine)}, args)
	p := &process{t: t, cmd: exec.Command(words[0], words[1:]...), exited: make(chan struct{})}
	p.cmd.Dir, p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr = m.dir, strings.NewReader(stdin), &p.stdout, &p.stderr
	p.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + m.home, "TEMPORAL_ADDRESS=127.0.0.1:7233", "HRUN_TEMPORAL_KEY_FILE=" + m.lab.key}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(t, m.inside(p.cmd.Start))
	go func() {
		_ = p.cmd.Wait() // the status is in ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.kill()
		if t.Failed() {
			t.Logf("in %s: %s %s\n%s%s", filepath.Base(m.dir), engine, strings.Join(args, " "), &p.stdout, &p.stderr)
		}
	})
	return p
}

// kill sends SIGKILL, and waits for the end.
func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.exited
}

// wait returns the exit status.
func (p *process) wait() int {
	p.t.Helper()
	select {
	case <-p.exited:
	case <-time.After(patience):
		p.t.Fatalf("%s has not ended", p.cmd)
	}
	return p.cmd.ProcessState.ExitCode()
}

// exits waits for the end, and expects a status.
func (p *process) exits(want int) *process {
	p.t.Helper()
	if got := p.wait(); got != want {
		p.t.Fatalf("%s has exited with status %d, want %d", p.cmd, got, want)
	}
	return p
}

func (p *process) printed(text string) bool {
	return strings.Contains(p.stdout.String()+p.stderr.String(), text)
}

func (p *process) awaitText(text string) {
	p.t.Helper()
	await(p.t, "the output "+text, func() bool { return p.printed(text) })
}

type event = map[string]any

// events returns the JSON output by host, without what depends on timing or on the machine.
// The summary has no host.
func (p *process) events() map[string][]event {
	p.t.Helper()
	all := map[string][]event{}
	for line := range strings.Lines(p.stdout.String()) {
		var e event
		check(p.t, json.Unmarshal([]byte(line), &e))
		for _, key := range []string{"time", "took_ms", "elapsed_ms"} {
			delete(e, key)
		}
		recap, _ := e["hosts"].(event)
		for _, counts := range recap {
			delete(counts.(event), "trips")
		}
		if host, _ := e["host"].(string); e["kind"] != "host_key" {
			all[host] = append(all[host], e)
		}
	}
	return all
}

// transcript is output that tests read while it is written.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(p)
}

func (t *transcript) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}
