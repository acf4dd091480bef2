//go:build lab

package hapx_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// lab is a clean checkout, the cluster that it made, and the hrun built in it.
// Every test finds the cluster converged, and leaves it so.
type lab struct {
	*labtest.Lab
	dir string // the checkout
}

var cluster lab

func TestMain(m *testing.M) {
	slot, err := labtest.Reserve()
	if err == nil {
		cluster, err = checkout(slot)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "the lab cannot be made:", err)
		os.Exit(1)
	}
	code := 1
	if err := cluster.mage("cluster:down"); err != nil { // what a run that was killed has left
		fmt.Fprintln(os.Stderr, "cluster:down failed:", err)
	} else if err := cluster.mage("cluster:up"); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:up failed:", err)
	} else {
		code = m.Run()
	}
	if os.Getenv("HRUN_KEEP_LAB") == "" {
		if err := cluster.mage("cluster:down"); err != nil {
			fmt.Fprintln(os.Stderr, "cluster:down failed:", err)
			code = 1
		}
		_ = os.RemoveAll(cluster.dir)
	} else {
		fmt.Fprintln(os.Stderr, "the lab is left in", cluster.dir)
	}
	slot.Release()
	os.Exit(code)
}

// checkout copies the module's tracked files, and gives the example lab its own name and port, so that
// it does not collide with the user's lab.
func checkout(slot *labtest.Slot) (lab, error) {
	dir, err := os.MkdirTemp("", "hrun-lab-")
	if err != nil {
		return lab{}, err
	}
	top, err := filepath.Abs("../..")
	if err != nil {
		return lab{}, err
	}
	copyAll := exec.Command("sh", "-c", `cd "$1" && git ls-files -co --exclude-standard -z | xargs -0 cp --parents -t "$2"`, "sh", top, dir)
	if out, err := copyAll.CombinedOutput(); err != nil {
		return lab{}, fmt.Errorf("copy: %w: %s", err, out)
	}
	inventory := filepath.Join(dir, "examples/hapx.yaml")
	text, err := os.ReadFile(inventory)
	if err != nil {
		return lab{}, err
	}
	ours := strings.NewReplacer("lab: hapx", "lab: "+slot.Name, "22022", slot.Port).Replace(string(text))
	return lab{labtest.Existing(slot.Name, inventory, slot.Port, filepath.Join(dir, "bin/hrun")), dir}, os.WriteFile(inventory, []byte(ours), 0o644)
}

func (l lab) mage(target string) error {
	cmd := exec.Command("go", "tool", "mage", target)
	cmd.Dir, cmd.Stdout, cmd.Stderr = l.dir, os.Stderr, os.Stderr
	cmd.Env = append(cmd.Environ(), "HRUN_HISTORY=off")
	return cmd.Run()
}

// hrun runs the command, and returns both outputs together and its exit code.
func (l lab) hrun(t testing.TB, args ...string) (string, int) {
	t.Helper()
	out, errs, code := l.Run(t, args...)
	return out + errs, code
}

// with returns the lab as another inventory describes it.
func (l lab) with(inventory string) lab {
	other := *l.Lab
	other.Inventory = inventory
	return lab{&other, l.dir}
}

// apply applies the recipe with further arguments.
func (l lab) apply(t *testing.T, args ...string) (string, int) {
	t.Helper()
	return l.hrun(t, append([]string{"apply", "hapx"}, args...)...)
}

// converge brings the cluster to the described state, whatever a test did.
func (l lab) converge(t *testing.T) {
	t.Helper()
	if out, code := l.apply(t); code != 0 {
		t.Fatalf("the cluster does not converge: exit %d\n%s", code, out)
	}
}

// active returns the node that holds the resources, and the other one.
func (l lab) active(t *testing.T) (active, passive string) {
	t.Helper()
	where := l.On(t, "hapx-node01", "crm_resource --resource haproxy-resource --locate")
	switch {
	case strings.Contains(where, "hapx-node01"):
		return "hapx-node01", "hapx-node02"
	case strings.Contains(where, "hapx-node02"):
		return "hapx-node02", "hapx-node01"
	}
	t.Fatalf("the resource runs nowhere: %s", where)
	return "", ""
}
