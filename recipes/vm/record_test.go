package vm_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// recipeFunc is a function used as a recipe.
type recipeFunc func(*recipes.Play) error

func (f recipeFunc) Build(p *recipes.Play) error { return f(p) }

// dialCounter counts the attempts to reach a machine before and after a file exists.
type dialCounter struct {
	file          string
	before, after atomic.Int64
}

func (d *dialCounter) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	if h.Connection.Kind == inventory.Local {
		return local.Dialer{}.Dial(ctx, h)
	}
	if _, err := os.Stat(d.file); err != nil {
		d.before.Add(1)
	} else {
		d.after.Add(1)
	}
	return nil, &transport.UnreachableError{Host: h.Name, Hop: h.Name, Err: errors.New("no such machine")}
}

func TestHostKeysAreRecordedBeforeTheFirstLogin(t *testing.T) {
	dir := t.TempDir()
	inv := load(t, fmt.Sprintf(machines, "", "")+"  vars: {hrun_state: "+strconv.Quote(dir)+"}\n")
	_, play, err := build(inv, vm.Recipe{Parameters: vm.Parameters{Boot: time.Millisecond}})
	if err != nil {
		t.Fatal(err)
	}
	play.Stages[0].Hosts[0].Work = nil // creates no real machine
	record := &play.Stages[1].Hosts[0].Work[0]
	known := record.Task.(vm.KnownHosts)
	known.File = filepath.Join(dir, "known_hosts")
	record.Task = known
	d := &dialCounter{file: known.File}
	c := runner.New(inv, runner.Options{Dialers: transport.ByKind{inventory.SSH: d, inventory.Local: d}})
	_, err = c.Apply(t.Context(), recipeFunc(func(p *recipes.Play) error {
		p.Stages = play.Stages
		return nil
	}))
	if d.before.Load() != 0 || d.after.Load() == 0 {
		t.Errorf("%d logins before the keys were recorded, %d after: %v", d.before.Load(), d.after.Load(), err)
	}
}
