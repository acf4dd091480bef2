package checktest_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// killer ends the shells of local hosts with SIGKILL, at a point that a seed can repeat: when they start the
// Nth of the programs that change files. Later shells end at their first.
type killer struct {
	t   *testing.T
	dir string
}

// counting puts a function in the place of each such program, since hrun sets its own PATH. Each shell
// of a host leads its own process group.
const counting = `killer_count() {
	printf x >>%[1]s/started
	read -r killer_limit <%[1]s/limit
	read -r killer_started <%[1]s/started
	[ "$killer_limit" != 0 ] && [ ${#killer_started} -ge "$killer_limit" ] || return 0
	echo >%[1]s/killed
	kill -s KILL -- -$$
	exit 137
}
for killer_name in chmod chown cp ln mkdir mv rm rmdir sync; do
	eval "$killer_name() { killer_count; command $killer_name \"\$@\"; }"
done
`

func newKiller(t *testing.T) *killer {
	k := &killer{t, t.TempDir()}
	k.arm(0)
	return k
}

func (k *killer) options() runner.Options {
	return runner.Options{Dialers: transport.ByKind{inventory.Local: k}}
}

// Dial implements [transport.Dialer].
func (k *killer) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	conn, err := local.Dialer{}.Dial(ctx, h)
	if err != nil {
		return nil, err
	}
	return countedConn{conn, k.dir}, nil
}

type countedConn struct {
	transport.Conn
	dir string
}

func (c countedConn) Shell(ctx context.Context) (*transport.Shell, error) {
	shell, err := c.Conn.Shell(ctx)
	if err == nil {
		_, _ = io.WriteString(shell.Stdin, fmt.Sprintf(counting, c.dir)) // the next write fails, too
	}
	return shell, err
}

// arm starts to count again, up to a point. With 0, nothing is killed.
func (k *killer) arm(point int) {
	if k != nil {
		write(k.t, k.dir, "started", "")
		write(k.t, k.dir, "killed", "")
		write(k.t, k.dir, "limit", fmt.Sprintln(point))
	}
}

func (k *killer) size(name string) int {
	text, err := os.ReadFile(filepath.Join(k.dir, name))
	must(k.t, err)
	return len(text)
}

// hasKilled reports whether the point has been reached since arm.
func (k *killer) hasKilled() bool { return k.size("killed") > 0 }

// point returns the one that is at a part of the programs that were started since arm, or 0 for 0.
func (k *killer) point(part float64) int {
	if part == 0 {
		return 0
	}
	return 1 + int(part*float64(k.size("started")))
}
