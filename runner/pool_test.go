package runner_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/pool"
)

// loginCounter connects every host to a local shell.
type loginCounter struct{ atomic.Int64 }

func (c *loginCounter) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	c.Add(1)
	return local.Dialer{}.Dial(ctx, h)
}

func TestPoolTellsMachinesOfTheSameNameApart(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"node hrun_via=gate\ngate ansible_port=%d\n",
		"node hrun_via=inner\ninner hrun_via=outer\nouter ansible_port=%d\n",
		"node ansible_connection=docker container=web%d\n",
	} {
		var logins loginCounter
		o := runner.Options{Pool: &pool.Pool{}, Dialers: transport.ByKind{inventory.SSH: &logins, "docker": &logins}}
		defer o.Pool.Close()
		for _, machine := range []int64{1, 1, 2} {
			inv, err := inventory.Parse("hosts.ini", fmt.Appendf(nil, text, machine))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := runner.New(inv, o).Exec(t.Context(), "node", "true"); err != nil || logins.Load() != machine {
				t.Errorf("%q: %d logins for %d machines; %v", text, logins.Load(), machine, err)
			}
		}
	}
}
