package temporalcli_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/temporalcli"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

const name = "hrun-temporal"

// The test binary is also the command, through a link.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == name {
		os.Exit(temporalcli.Main(cli.Of("wipe", "overwrite a file", wipe{})))
	}
	testenv.DefaultSignals()
	os.Exit(m.Run())
}

type wipe struct{}

func (wipe) Build(p *recipes.Play) error {
	hosts, err := p.Inventory.Group("all")
	dir, _ := os.Getwd()
	p.Stage("wipe", hosts, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: filepath.Join(dir, h.Name+".wiped"), Body: "gone\n"})
		return nil
	})).Confirm = "removes the data"
	return err
}

// A machine runs the command in a directory, with an environment.
type machine struct {
	*testing.T
	dir, program string
	env          []string
	stdin        io.Reader
}

func newMachine(t *testing.T) machine {
	home := t.TempDir()
	m := machine{t, t.TempDir(), filepath.Join(home, name), []string{"HOME=" + home, "PATH=" + home + ":" + os.Getenv("PATH"), "HRUN_HISTORY=off"}, nil}
	self, err := os.Executable()
	m.must(err)
	m.must(os.Symlink(self, m.program))
	return m
}

func (m machine) with(env ...string) machine {
	m.env = slices.Concat(m.env, env)
	return m
}

func (m machine) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m machine) path(name string) string { return filepath.Join(m.dir, name) }

func (m machine) write(name, text string) {
	m.Helper()
	m.must(os.WriteFile(m.path(name), []byte(text), 0o600))
}

func (m machine) read(name string) string {
	text, _ := os.ReadFile(m.path(name))
	return string(text)
}

func (m machine) until(done func() bool) {
	m.Helper()
	for end := time.Now().Add(2 * time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			m.Fatal("timed out")
		}
	}
}

type process struct {
	*exec.Cmd
	m   machine
	log string
}

// start runs the words of a command line in the background, until the test ends.
func (m machine) start(line string) process {
	m.Helper()
	return m.exec(m.program, strings.Fields(line)...)
}

func (m machine) exec(program string, args ...string) process {
	m.Helper()
	log, err := os.CreateTemp(filepath.Dir(m.program), "log")
	m.must(err)
	defer log.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	p := process{exec.CommandContext(ctx, program, args...), m, log.Name()}
	p.Dir, p.Env, p.Stdin, p.Stdout, p.Stderr = m.dir, m.env, m.stdin, log, log
	p.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	m.must(p.Start())
	m.Cleanup(func() {
		cancel()
		if p.ProcessState == nil && p.Wait() != nil && m.Failed() {
			m.Logf("%q has printed:\n%s", args, p.output())
		}
	})
	return p
}

func (p process) output() string {
	text, _ := os.ReadFile(p.log)
	return string(text)
}

func (p process) await(text string) process {
	p.m.Helper()
	p.m.until(func() bool { return strings.Contains(p.output(), text) })
	return p
}

func (p process) signal(s syscall.Signal) process {
	p.m.Helper()
	p.m.must(p.Process.Signal(s))
	return p
}

// expect waits for the process, and returns its output.
func (p process) expect(status int, texts ...string) string {
	p.m.Helper()
	defer time.AfterFunc(90*time.Second, func() { _ = p.Process.Kill() }).Stop()
	_ = p.Wait() // the status says more
	out := p.output()
	if p.ProcessState.ExitCode() != status || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
		p.m.Errorf("%q: %s, want status %d and %q:\n%s", p.Args[1:], p.ProcessState, status, texts, out)
	}
	return out
}

// project writes an inventory with a local host for each queue, and a key.
func (m machine) project(queues ...string) machine {
	hosts := "all:\n  hosts:\n"
	for _, q := range queues {
		hosts += fmt.Sprintf("    %s1: {ansible_connection: local, hrun_queue: %[1]s, hrun_state: %s}\n", q, m.path(q+".state"))
	}
	m.write("hosts.yaml", hosts)
	m.start("keygen key").expect(0)
	return m.with("HRUN_TEMPORAL_KEY_FILE=" + m.path("key"))
}
