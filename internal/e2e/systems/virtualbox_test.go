//go:build lab && soak

package systems_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TestSoakVirtualBox runs the provider against the real VBoxManage and against the
// mock. Without a kernel module, VirtualBox does everything but boot machines and
// create host-only interfaces.
func TestSoakVirtualBox(t *testing.T) {
	t.Run("life cycle", func(t *testing.T) { testLifeCycle(t, newTwins(t, "base.vdi")) })
	t.Run("existing disk", func(t *testing.T) { testExistingDisk(t, newTwins(t, "system.vdi")) })
	t.Run("refusals", func(t *testing.T) { testRefusals(t, newTwins(t, "base.vdi")) })
	t.Run("unreadable", func(t *testing.T) { testUnreadable(t, newTwins(t, "base.vdi")) })
	t.Run("snapshot", func(t *testing.T) { testSnapshot(t, newTwins(t, "base.vdi")) })
}

// lab has one machine, with a disk of the same name.
func (w twins) lab() lab.Lab {
	return lab.Lab{Name: "demo", State: w.dir + "/my labs", Image: lab.Image{Base: "base"}, Machines: []lab.Machine{{
		Name: "data", Memory: 512, Forward: 22022, Off: true, Disks: []lab.Disk{{Name: "data", Size: 200}, {Name: "more", Size: 10}},
		Seed: cloudinit.Seed{UserData: "#cloud-config\n", MetaData: "instance-id: data\n"},
		Links: []lab.Link{
			{Network: lab.Network{Name: "dmz", NIC: "enp0s3.41"}},
			{Network: lab.Network{Name: "host", NIC: "enp0s8", Kind: lab.HostOnly, Adapter: "vboxnet0"}},
			{Network: lab.Network{Name: "nat", NIC: "enp0s9", Kind: lab.NAT}},
		},
	}}}
}

func up(l lab.Lab) []tasks.Task {
	p := virtualbox.Provider{}
	all := p.Prepare(l)
	for _, m := range l.Machines {
		all = append(all, p.Machine(l, m)...)
	}
	return all
}

func down(l lab.Lab) []tasks.Task { return virtualbox.Provider{}.Remove(l, false) }

// onlyBase checks that a removal has left nothing but the base and its disk.
func (h host) onlyBase(l lab.Lab) {
	h.t.Helper()
	if left := h.run("VBoxManage list vms; VBoxManage list hdds | grep demo; VBoxManage list dvds; ls -A " + sh.Word(l.State)); left != `"base" {`+baseUUID+"}\n" {
		h.t.Errorf("left are\n%s", left)
	}
}

func testLifeCycle(t *testing.T, w twins) {
	l := w.lab()
	m, dir := &l.Machines[0], l.MachineDir("data")
	converge := func(what string, want int) {
		t.Helper()
		if first, second := w.apply(up(l)...), w.apply(up(l)...); first != want || second != 0 {
			t.Errorf("%s changed %d tasks and then %d, want %d and 0", what, first, second, want)
		}
	}
	converge("a new lab", 2)
	w.vbox.run(sh.Cmd("VBoxManage", "showmediuminfo", dir+"/data.vdi") + " | grep 'Capacity: *100 MB' && " + sh.Cmd("VBoxManage", "showmediuminfo", dir+"/data-extra.vdi"))

	const reported = "VBoxManage guestproperty enumerate data | grep GuestInfo"
	if r := w.vbox.try(reported); r.Stdout != "" {
		t.Errorf("the clone has the base's %s", r.Stdout)
	}
	w.vbox.run("VBoxManage guestproperty set data /VirtualBox/GuestInfo/Net/1/V4/IP 10.0.2.15 && VBoxManage guestproperty set data /VirtualBox/GuestInfo/Net/Count 2")
	if got := w.run(virtualbox.Provider{}.Ready(l, lab.Machine{Name: "data"})[0].Probe()).Stdout; got != "" {
		t.Errorf("a machine that is off reports %s", got)
	}
	if r := w.vbox.try(virtualbox.Provider{}.Start(l, *m)); r.Status == 0 || !strings.Contains(r.Stderr, "during startup") {
		t.Errorf("without the kernel module: %+v", r)
	}
	if r := w.vbox.try(reported); r.Stdout != "" {
		t.Errorf("it was started with %s", r.Stdout)
	}
	if w.apply(virtualbox.Provider{}.Crash(l, *m)) != 0 {
		t.Error("a machine that is off was powered off")
	}

	m.CPUs, m.Memory, m.Forward, m.Links = 2, 768, 22023, m.Links[1:]
	m.Disks = []lab.Disk{{Name: "new", Size: 5}, {Name: "data", Size: 300}}
	converge("other hardware", 1)
	w.run("VBoxManage modifyvm data --cableconnected2 off --natpf3 other,udp,,53,,53 --nic6 intnet --intnet6 own --macaddress6 080027123456")
	converge("a manual change", 1)
	m.Seed.UserData += "# more\n"
	l.Remake = true
	converge("another seed", 2)

	own := sh.Word(w.dir + "/photos.vdi")
	w.run("VBoxManage createmedium disk --filename " + own + ` --size 5 --format VDI --variant Standard >/dev/null &&
VBoxManage storageattach data --storagectl SATA --port 5 --device 0 --type hdd --medium ` + own)
	converge("somebody's disk", 0)
	if first, second := w.apply(down(l)...), w.apply(down(l)...); first == 0 || second != 0 {
		t.Errorf("the removal changed %d tasks and then %d", first, second)
	}
	w.vbox.onlyBase(l)
	w.vbox.run("test -e " + own)
}

// testExistingDisk has a lab whose further disk is in MACHINE.vdi.
func testExistingDisk(t *testing.T, w twins) {
	l := w.lab()
	l.Machines[0].Disks = nil
	w.apply(up(l)...)
	disk := sh.Word(l.MachineDir("data") + "/data.vdi")
	must(t, w.run("VBoxManage createmedium disk --filename "+disk+` --size 200 --format VDI --variant Standard >/dev/null &&
VBoxManage storageattach data --storagectl SATA --port 1 --device 0 --type hdd --medium `+disk).Err())
	l.Machines[0].Disks = []lab.Disk{{Name: "data", Size: 200}}
	if n := w.apply(up(l)...); n != 0 {
		t.Errorf("%d tasks changed", n)
	}
}

func testRefusals(t *testing.T, w twins) {
	l := w.lab()
	w.vbox.refusesWith("PATH=/usr/bin", up(l)[0], "VirtualBox has no kernel module")
	w.apply(up(l)...)
	for _, line := range []sh.Script{
		"showvminfo none --machinereadable",
		"getextradata none enumerate",
		"guestproperty enumerate none --patterns '*'",
		"guestproperty delete none /name",
		"controlvm data poweroff",
		"modifyvm data --natpf3 delete none",
		"modifyvm data --natpf3 hrun-ssh,tcp,,1,,1",
		"storageattach data --storagectl IDE --port 2 --device 0 --type hdd --medium base/base.vdi",
		"closemedium disk base/base.vdi --delete",
		"modifymedium disk base/base.vdi --resize 50",
		"createmedium disk --filename base/base.vdi --size 5 --format VDI --variant Standard",
		"clonevm base --mode all --name data --uuid " + sh.Word(virtualbox.UUID("demo", "data")) + " --basefolder " + sh.Word(l.Dir()+"/machines") + " --register",
	} {
		line = sh.Script(strings.ReplaceAll(string(line), "base/", w.dir+"/base/"))
		if w.run("VBoxManage "+line+" >/dev/null").Status == 0 {
			t.Errorf("VBoxManage %s has succeeded", line)
		}
	}
	l.Name = "other"
	w.run(up(l)[0].Probe())
	w.vbox.refuses(up(l)[0], "VirtualBox already has a machine data")
}

// refusesWith is like refuses, with a variable set for the probe.
func (h host) refusesWith(assignment sh.Script, task tasks.Task, want string) {
	h.t.Helper()
	if _, err := task.Plan(h.run(assignment + "\n" + task.Probe())); !strings.Contains(fmt.Sprint(err), want) {
		h.t.Errorf("%s: error is %v, want %q", task, err, want)
	}
}

// testUnreadable loses a machine's settings. VirtualBox notices when its service starts.
func testUnreadable(t *testing.T, w twins) {
	l := w.lab()
	w.apply(up(l)...)
	w.vbox.await("! pgrep VBoxSVC")
	w.vbox.run(sh.Cmd("rm", l.MachineDir("data")+"/data.vbox"))
	w.box.Change(t, func(world *vboxtest.World) { world.Machine("data").Inaccessible = true })
	for _, task := range up(l) {
		w.run(task.Probe())
	}
	w.vbox.refuses(up(l)[0], "VirtualBox cannot read the files of data")
	w.apply(down(l)...)
	w.vbox.onlyBase(l)
}

// testSnapshot has a base with a snapshot, which the mock does not imitate.
func testSnapshot(_ *testing.T, w twins) {
	l := w.lab()
	w.vbox.run("VBoxManage snapshot base take installed")
	for _, task := range append(up(l), down(l)...) {
		w.vbox.apply(task)
	}
	w.vbox.onlyBase(l)
}
