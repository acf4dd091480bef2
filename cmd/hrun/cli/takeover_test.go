package cli_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

func TestSuccessorThatCannotLoadTheProjectLeavesTheRun(t *testing.T) {
	for name, why := range map[string]string{"inventory": "nowhere/hosts.yaml", "recipe": "injected fault with (secret)"} {
		for _, broken := range []int32{1, 2} {
			f := newFleet(t, "ansible_become_password: correct-horse")
			f.Declines = true
			f.dieAfterTheChange()
			f.build = func(*recipes.Play, recipes.Step) error {
				if name == "recipe" && f.workers.Load() == broken {
					return errors.New("injected fault with correct-horse")
				}
				return nil
			}
			f.Work = func(ctx context.Context, _ string) error {
				dir := f.worker
				if f.workers.Add(1) == broken && name == "inventory" {
					dir += "/nowhere"
				}
				if status, out := f.apply(ctx, dir); status != 0 {
					return errors.New(out)
				}
				return nil
			}
			status, out := f.apply(f.Client(f.Context()), f.client)
			f.Wait()
			// Before the run has begun, ending it costs nothing.
			begun, left := broken == 2, strings.Contains(out, "cannot take over queue default")
			if left != begun || begun && (status != 0 || f.workers.Load() != 3) || !begun && (status != 1 || f.written() != "") || !strings.Contains(out, why) {
				t.Errorf("%s of worker %d: exit status %d after %d workers:\n%s", name, broken, status, f.workers.Load(), out)
			}
		}
	}
}
