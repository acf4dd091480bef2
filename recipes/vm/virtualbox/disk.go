package virtualbox

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// disk returns the path of a further disk.
func (m Machine) disk(d lab.Disk) string { return m.Dir + "/" + d.Name + ".vdi" }

// apart is added to the file name of a further disk that is named like its machine.
// VirtualBox calls the copy of BASE.vdi MACHINE.vdi, and those of other disks
// MACHINE-diskN.vdi.
const apart = "-extra"

// file returns the disk under the name of its file. A lab may already have such a
// disk in MACHINE.vdi, which is then attached beside the copy of the base's.
func (m Machine) file(d lab.Disk, was info) lab.Disk {
	if d.Name != m.Name {
		return d
	}
	controller, _ := was.controller("IntelAhci")
	var further, system bool
	for slot, medium := range was.slots {
		further = further || medium == m.disk(d) && strings.HasPrefix(slot, controller+"-") && slot != controller+"-0-0"
		system = system || strings.HasPrefix(medium, m.Dir+"/"+m.Name+"-disk") || strings.HasPrefix(medium, m.Dir+"/Snapshots/")
	}
	if !further || !system {
		d.Name += apart
	}
	return d
}

func megabytes(n int) string { return strconv.Itoa(n) + " MiB" }

// differDisks creates, grows and attaches disks. It never shrinks or removes
// one.
func (m Machine) differDisks(was info, got string) ([]tasks.Step, error) {
	var c tasks.Change
	sizes := map[string]int{}
	for line := range strings.Lines(got) {
		var name string
		var size int
		if n, _ := fmt.Sscanf(line, "disk %s %d", &name, &size); n == 2 {
			sizes[name] = size
		}
	}
	controller, there := was.controller("IntelAhci")
	if !there && len(m.Disks) > 0 {
		return nil, &ControllerError{Machine: m.Name, Want: "SATA"}
	}
	taken := map[string]bool{}
	for _, d := range m.Disks {
		file := m.file(d, was)
		size, made := sizes[file.Name]
		switch {
		case !made:
			c.Differ("disk "+d.Name, "absent", megabytes(d.Size), m.makeDisk(file))
		case size > d.Size:
			return nil, &ShrinkError{Machine: m.Name, Disk: d.Name, Has: size, Want: d.Size}
		default:
			c.Differ("disk "+d.Name, megabytes(size), megabytes(d.Size), retried("modifymedium", "disk", m.disk(file), "--resize", strconv.Itoa(d.Size)))
		}
	}
	for i, d := range m.Disks {
		if file := m.file(d, was); !was.attached(m.disk(file)) {
			port := was.port(controller, i+1, taken)
			c.Differ("disk "+d.Name+" at", "nothing", fmt.Sprintf("%s-%d-0", controller, port), m.attachDisk(file, controller, port))
		}
	}
	return c.Steps, nil
}

func (m Machine) makeDisk(d lab.Disk) sh.Script {
	return sh.Cmd("VBoxManage", "createmedium", "disk", "--filename", m.disk(d), "--size", strconv.Itoa(d.Size), "--format", "VDI", "--variant", "Standard")
}

func (m Machine) attachDisk(d lab.Disk, controller string, port int) sh.Script {
	return retried("storageattach", m.uuid(), "--storagectl", controller, "--port", strconv.Itoa(port), "--device", "0", "--type", "hdd", "--medium", m.disk(d))
}

// attached reports whether a medium is attached anywhere.
func (i info) attached(path string) bool {
	for _, medium := range i.slots {
		if medium == path {
			return true
		}
	}
	return false
}

// port returns the port of a controller that a disk is attached to: the wanted
// one, or the first one above it that is free. Ports that the controller does
// not have yet are not shown.
func (i info) port(controller string, want int, taken map[string]bool) int {
	for ; ; want++ {
		slot := fmt.Sprintf("%s-%d-0", controller, want)
		if medium := i.slots[slot]; (medium == "" || medium == "none") && !taken[slot] {
			taken[slot] = true
			return want
		}
	}
}
