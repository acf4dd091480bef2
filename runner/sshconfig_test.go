package runner_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/pool"
)

func TestProgramsChooseTheSSHConfig(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	files := fstest.MapFS{".ssh/config": {Data: []byte("RefuseConnection default-file")}, "own": {Data: []byte("RefuseConnection own-file")}}
	if err := errors.Join(os.CopyFS(home, files), os.Chmod(home+"/.ssh/config", 0o600)); err != nil {
		t.Fatal(err)
	}
	signers := func(context.Context, inventory.Host) ([]ssh.Signer, error) { return nil, nil }
	trusted := inventory.Sources{}.Parse
	const noFile = "ansible_private_key" // the invalid key keeps the host from being dialled
	for i, c := range []struct {
		parse   func(string, []byte) (*inventory.Inventory, error)
		options runner.Options
		want    string
	}{
		{trusted, runner.Options{}, "default-file"},
		{trusted, runner.Options{SSHConfig: "none"}, noFile},
		{trusted, runner.Options{Signers: signers}, noFile},
		{trusted, runner.Options{Signers: signers, SSHConfig: home + "/own"}, "own-file"},
		{inventory.Parse, runner.Options{}, noFile},
		{inventory.Parse, runner.Options{SSHConfig: home + "/own"}, "own-file"},
	} {
		inv, err := c.parse("hosts.ini", []byte("127.0.0.1 ansible_private_key=invalid"))
		if err == nil {
			_, err = runner.New(inv, c.options).Exec(t.Context(), "all", "true")
		}
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("case %d: got %v, want %s", i, err, c.want)
		}
	}
}

// slowRoute asks for a day to connect, and records the deadline that it gets.
type slowRoute struct{ deadline time.Time }

func (*slowRoute) Route(context.Context, inventory.Host) transport.Route {
	return transport.Route{Timeout: 24 * time.Hour}
}

func (r *slowRoute) Dial(ctx context.Context, _ inventory.Host) (transport.Conn, error) {
	r.deadline, _ = ctx.Deadline()
	return nil, errors.New("not connected")
}

func TestRouteExtendsTheDialTimeout(t *testing.T) {
	t.Parallel()
	inv, err := inventory.New(inventory.Host{Name: "web"})
	if err != nil {
		t.Fatal(err)
	}
	route, start := &slowRoute{}, time.Now()
	_, _ = runner.New(inv, runner.Options{Pool: &pool.Pool{}, Dialers: transport.ByKind{inventory.SSH: route}}).Exec(t.Context(), "web", "true")
	if route.deadline.Sub(start) < 24*time.Hour {
		t.Errorf("the deadline is %s", route.deadline)
	}
}
