//go:build linux

package budget

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// apply counts one run over SSH, which must change something or nothing. Each of the variables is NAME=VALUE.
func apply(t *testing.T, host *sandbox.Host, recipe recipes.Recipe, changes bool, variables ...string) counts {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(filepath.Dir(dir), "hosts.ini") // the same for all runs of a test, as in a project
	must(t, os.WriteFile(file, []byte(sandbox.Inventory(filepath.Join(dir, "known_hosts"), host)), 0o600))
	inv, err := inventory.Sources{Extra: variables}.Load(file)
	must(t, err)
	m := &meter{Dialer: &sshx.Dialer{}}
	client := runner.New(inv, runner.Options{Dialers: transport.ByKind{inventory.SSH: m}, DialTimeout: time.Minute})
	var outcome runner.HostResult
	processes, err := host.Count(func() error {
		result, err := client.Apply(t.Context(), recipe)
		outcome = result.Hosts["host1"]
		return err
	})
	must(t, err)
	if outcome.Changed > 0 != changes {
		t.Fatalf("%d tasks have changed something", outcome.Changed)
	}
	t.Logf("%d changed, %d in sync: %s", outcome.Changed, outcome.OK, processes)
	return counts{
		trips: outcome.Trips, sent: int(m.sent.Load()), received: int(m.received.Load()),
		forks: processes.Forks(), execs: processes.Execs(),
	}
}

// meter counts the bytes of shells and uploads. Those on the wire would depend on how
// SSH happens to divide them into packets.
type meter struct {
	transport.Dialer
	sent, received tally
}

type tally struct{ atomic.Int64 }

func (t *tally) Write(p []byte) (int, error) {
	t.Add(int64(len(p)))
	return len(p), nil
}

func (m *meter) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	conn, err := m.Dialer.Dial(ctx, h)
	if err != nil {
		return nil, err
	}
	return metered{conn, m}, nil
}

type metered struct {
	transport.Conn
	m *meter
}

func (c metered) Shell(ctx context.Context) (*transport.Shell, error) {
	inner, err := c.Conn.Shell(ctx)
	if err != nil {
		return nil, err
	}
	shell := *inner
	shell.Stdin = struct {
		io.Writer
		io.Closer
	}{io.MultiWriter(inner.Stdin, &c.m.sent), inner.Stdin}
	shell.Stdout, shell.Stderr = io.TeeReader(inner.Stdout, &c.m.received), io.TeeReader(inner.Stderr, &c.m.received)
	return &shell, nil
}

func (c metered) Upload(ctx context.Context, body io.Reader) (string, error) {
	return c.Conn.Upload(ctx, io.TeeReader(body, &c.m.sent))
}
