package virtualbox_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
)

// firstStage is a recipe without its later stages.
type firstStage struct{ recipes.Recipe }

func (r firstStage) Build(p *recipes.Play) error {
	err := r.Recipe.Build(p)
	p.Stages = p.Stages[:min(1, len(p.Stages))]
	return err
}

// The machines of the example, as the recipe describes them. No machine boots
// here, so that only the first stage can be done. Once the lab exists, it is updated
// and removed without naming the provider.
func TestExampleInventory(t *testing.T) {
	b := newBench(t)
	withoutPauses(t)
	b.Change(t, func(w *vboxtest.World) {
		for name, address := range map[string]string{"busybox": "10.0.3.15", "hapx-node01": "192.168.4.21", "hapx-node02": "192.168.4.22"} {
			w.Guests[name] = vboxtest.Guest{Addresses: []string{address}}
		}
	})
	state := filepath.Join(b.dir, "state.yaml")
	if err := os.WriteFile(state, []byte("all: {hosts: {localhost: {hrun_state: "+strconv.Quote(b.dir+"/owed")+"}}}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load("../../../examples/hapx.yaml", "../../../examples/virtualbox.yaml", state)
	if err != nil {
		t.Fatal(err)
	}
	store := secrets.New(t.TempDir(), false)
	apply := func(recipe recipes.Recipe) (changed int) {
		t.Helper()
		var o outcome
		c := runner.New(inv, runner.Options{
			Dialers:  transport.ByKind{inventory.SSH: &faketransport.Dialer{}}, // no machine boots
			Reporter: report.Func(func(e report.Event) { o.events = append(o.events, e) }),
			Secrets:  store, AllowDestroy: true, CommandLine: true,
		})
		result, err := c.Apply(t.Context(), firstStage{recipe})
		if err != nil {
			t.Fatalf("%v\n%s", err, o.said())
		}
		return result.Hosts["localhost"].Changed
	}
	p := vm.Parameters{Lab: "hapx", Provider: "virtualbox", State: filepath.Join(b.dir, "labs"), Machine: vm.Machine{Memory: 256}}
	apply(vm.Recipe{Parameters: p})
	p.Provider = ""
	if changed := apply(vm.Recipe{Parameters: p}); changed != 0 {
		t.Errorf("a second run changed %d tasks", changed)
	}
	p.Machine.Memory, p.Restart = 512, true
	apply(vm.Recipe{Parameters: p})
	w := b.World(t)
	for _, name := range []string{"busybox", "hapx-node01", "hapx-node02"} {
		m := w.Machine(virtualbox.UUID("hapx", name))
		if m == nil || m.State != "running" || m.Memory != 512 || m.Adapters[0].Kind != "intnet" || m.Adapters[0].Network != "hapx-enp0s3" {
			t.Errorf("%s is %+v", name, m)
		}
	}
	if a := w.Machine("busybox").Adapters[1]; a.Kind != "nat" || len(a.Forwards) != 1 {
		t.Errorf("the bastion has %+v", a)
	}
	added := filepath.Join(b.dir, "added.yaml")
	if err := os.WriteFile(added, []byte("hapx: {hosts: {added: {hrun_address: 192.168.4.23/27, vm_machine: {start: false}}}}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if inv, err = inventory.Load("../../../examples/hapx.yaml", "../../../examples/virtualbox.yaml", state, added); err != nil {
		t.Fatal(err)
	}
	if changed := apply(vm.Recipe{Parameters: p}); changed != 2 {
		t.Errorf("adding a machine changed %d tasks, want only its clone and its settings", changed)
	}
	apply(vm.Down{Parameters: p})
	if m := b.World(t).Machine("busybox"); m != nil {
		t.Errorf("not removed: %+v", m)
	}
}
