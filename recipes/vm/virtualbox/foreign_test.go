package virtualbox_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/virtualbox"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
)

// A disk that the user has attached to one of hrun's machines survives when that is recreated or
// removed.
func TestDisksOfOthersStay(t *testing.T) {
	b := newSmallBench(t)
	b.up()
	own := disk(t, filepath.Join(b.dir, "VirtualBox VMs"), "photos.vdi")
	attach := func() {
		b.Change(t, func(w *vboxtest.World) {
			sata := w.Machine("busybox").Controllers[1]
			sata.Ports, sata.Slots["5-0"] = 6, own
		})
	}
	attach()
	b.lab.Remake = true
	b.lab.Machines[0].Seed.UserData += "# more\n"
	b.up()
	if _, err := os.Stat(own); err != nil {
		t.Fatalf("after the machine was recreated: %v", err)
	}
	attach()
	b.down()
	b.expectGone()
	if _, err := os.Stat(own); err != nil {
		t.Errorf("after the machine was removed: %v", err)
	}
}

// hrun removes only interfaces that it has created, and not one that the user creates after hrun has
// failed to.
func TestInterfaceThatHrunCouldNotMakeIsNotItsOwn(t *testing.T) {
	b := newSmallBench(t)
	b.Forget(t)
	b.up()
	call := 0
	for i, line := range b.Calls(t) {
		if line == "hostonlyif create" {
			call = i + 1
		}
	}
	b.down()
	b.faulted(call, "hostonlyif create", vboxtest.Fails, b.machines)
	b.Change(t, func(w *vboxtest.World) {
		w.HostOnly = []*vboxtest.Interface{{Name: "vboxnet0", Address: "192.168.56.1", Mask: "255.255.255.0"}}
	})
	b.up()
	b.down()
	if h := b.World(t).HostOnly; len(h) != 1 {
		t.Errorf("left are %v", h)
	}
}

// A machine whose files cannot be read, as those of a disk that is not mounted,
// is not recreated, but is removed on request.
func TestMachineThatVirtualBoxCannotRead(t *testing.T) {
	b := newSmallBench(t)
	b.up()
	b.Change(t, func(w *vboxtest.World) {
		m := w.Machine("busybox")
		m.Inaccessible, m.State = true, "poweroff"
	})
	if o := b.run(false, b.machines()); o.err == nil || !strings.Contains(o.said(), "VirtualBox cannot read the files of busybox") {
		t.Errorf("said:\n%s", o.said())
	}
	b.down()
	b.expectGone()
	if b.World(t).Machine(virtualbox.UUID("demo", "busybox")) != nil {
		t.Error("it is still there")
	}
	b.up()
}
