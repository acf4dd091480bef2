//go:build lab && soak

package systems_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestMain(m *testing.M) { os.Exit(vboxtest.Run(m)) }

const baseUUID = "5a1f3c2e-6f0b-4d8e-9c37-0d6a4ef0b1c2"

// twins are the real VirtualBox and its mock, each with a base machine. Their files
// have the same paths, in different file systems.
type twins struct {
	t          *testing.T
	vbox, mock host
	box        *vboxtest.Box
	dir        string
}

// newTwins gives the base's disk this file name. Debian's VBoxManage is a wrapper that
// warns of the missing kernel module, so the program itself comes first in PATH.
func newTwins(t *testing.T, disk string) twins {
	root := systemtest.Build(t, "virtualbox", image.Release{Distribution: "debian", Suite: "sid"}, "iproute2,procps,virtualbox,virtualbox-source",
		`--setup-hook=find "$1/etc/apt" -name '*.list' -exec sed -i 's/ main$/ main contrib/' {} +`)
	w := twins{t: t, vbox: isolated(t, root), box: vboxtest.New(t), dir: t.TempDir()}
	w.mock = host{t, taskstest.Shell{Path: filepath.SplitList(os.Getenv("PATH"))[:1]}}
	disk = w.dir + "/base/" + disk
	w.vbox.run("dir=" + sh.Word(w.dir) + " disk=" + sh.Word(disk) + `
printf '#!/bin/sh\nexec /usr/lib/virtualbox/VBoxManage "$@"\n' >/usr/local/bin/VBoxManage && chmod 755 /usr/local/bin/VBoxManage &&
VBoxManage createvm --name base --uuid ` + baseUUID + ` --ostype Debian_64 --basefolder "$dir" --register &&
VBoxManage modifyvm base --cpus 2 --memory 2048 --vram 16 --natpf1 'own rule,tcp,,2222,,22' &&
VBoxManage createmedium disk --filename "$disk" --size 100 &&
VBoxManage storagectl base --name IDE --add ide && VBoxManage storagectl base --name SATA --add sata --portcount 1 &&
VBoxManage storageattach base --storagectl IDE --port 1 --device 0 --type dvddrive --medium emptydrive &&
VBoxManage storageattach base --storagectl SATA --port 0 --device 0 --type hdd --medium "$disk" &&
VBoxManage guestproperty set base /VirtualBox/GuestInfo/Net/0/V4/IP 192.168.4.21 &&
VBoxManage guestproperty set base /VirtualBox/GuestInfo/Net/Count 1`)
	must(t, os.Mkdir(w.dir+"/base", 0o755))
	must(t, vboxtest.MakeDisk(disk, 100))
	version := w.vbox.run("VBoxManage --version")
	t.Log(version)
	w.box.Change(t, func(world *vboxtest.World) {
		world.Version = version[:len(version)-1]
		world.Machines = []*vboxtest.Machine{{
			Name: "base", UUID: baseUUID, Folder: w.dir + "/base", State: "poweroff", CPUs: 2, Memory: 2048, VRAM: 16,
			Adapters: [8]vboxtest.Adapter{{Kind: "nat", MAC: "0800271234AA", Forwards: []string{"own rule,tcp,,2222,,22"}}},
			Controllers: []*vboxtest.Controller{
				{Name: "IDE", Type: "PIIX4", Ports: 2, Slots: map[string]string{"1-0": ""}},
				{Name: "SATA", Type: "IntelAhci", Ports: 1, Slots: map[string]string{"0-0": disk}},
			},
			Properties: map[string]string{"/VirtualBox/GuestInfo/Net/0/V4/IP": "192.168.4.21", "/VirtualBox/GuestInfo/Net/Count": "1"},
		}}
	})
	return w
}

var (
	// The MAC of a fresh clone is random, and the mock has no options of drives.
	incomparable = regexp.MustCompile(`(?m)^(macaddress1=|"\w+-(IsEjected|tempeject|hot-pluggable|nonrotational|discard)-).*\n`)

	// These are the failures that the provider tells apart.
	verdict = regexp.MustCompile(`VBOX_E_OBJECT_NOT_FOUND|VBOX_E_INVALID_OBJECT_STATE|E_ACCESSDENIED|functionality is limited`)
)

// run runs a script on both, which must answer alike, and returns the real result.
func (w twins) run(script sh.Script) taskstest.Result {
	w.t.Helper()
	answer := func(r taskstest.Result) string {
		found := map[string]bool{}
		for _, v := range verdict.FindAllString(r.Stderr, -1) {
			found[v] = true
		}
		return fmt.Sprintf("status %d %v\n%s", r.Status, found, incomparable.ReplaceAllString(r.Stdout, ""))
	}
	vbox, mock := w.vbox.try(script), w.mock.try(script)
	if diff := cmp.Diff(answer(vbox), answer(mock)); diff != "" {
		w.t.Errorf("%.200s\n(-real +mock)\n%s\nreal: %s\nmock: %s", script, diff, vbox.Stderr, mock.Stderr)
	}
	return vbox
}

// apply applies tasks to both, whose probes must print the same before and after. It
// returns the number of tasks that had something to do.
func (w twins) apply(all ...tasks.Task) (changed int) {
	w.t.Helper()
	for _, task := range all {
		c, err := task.Plan(w.run(task.Probe()).Stdout)
		must(w.t, err)
		if !c.Empty() {
			changed++
			w.vbox.apply(task)
			w.mock.apply(task)
			w.run(task.Probe())
		}
	}
	return changed
}
