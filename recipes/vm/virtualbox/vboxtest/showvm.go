package vboxtest

import (
	"cmp"
	"fmt"
)

// showVM prints only the lines that the provider reads.
func (c *call) showVM(m *Machine) {
	c.print("name=%q\nmemory=%d\nvram=%d\nchipset=\"piix3\"\ncpus=%d\nVMState=%q\n", m.Name, m.Memory, m.VRAM, m.CPUs, m.State)
	c.showStorage(m)
	c.showAdapters(m)
	c.print("uart1=%q\n", cmp.Or(m.Serial, "off"))
	if m.Serial != "" {
		c.print("uartmode1=%q\n", cmp.Or(m.SerialMode, "disconnected"))
	}
}

func (c *call) showStorage(m *Machine) {
	for i, t := range m.Controllers {
		c.print("storagecontrollername%d=%q\nstoragecontrollertype%d=%q\n", i, t.Name, i, t.Type)
	}
	for _, t := range m.Controllers {
		_, devices := t.capacity()
		for i := range t.Ports * devices {
			slot := fmt.Sprintf("%d-%d", i/devices, i%devices)
			medium, there := t.Slots[slot]
			if !there {
				medium = "none"
			}
			c.print("%q=%q\n", t.Name+"-"+slot, cmp.Or(medium, "emptydrive"))
		}
	}
}

func (c *call) showAdapters(m *Machine) {
	for i, a := range m.Adapters {
		n := i + 1
		switch a.Kind {
		case "nat":
		case "intnet":
			c.print("intnet%d=%q\n", n, a.Network)
		case "hostonly":
			c.print("hostonlyadapter%d=%q\n", n, a.HostOnly)
		default:
			c.print("nic%d=\"none\"\n", n)
			continue
		}
		cable := "on"
		if a.Unplug {
			cable = "off"
		}
		c.print("macaddress%d=%q\ncableconnected%d=%q\nnic%d=%q\n", n, a.MAC, n, cable, n, a.Kind)
		for k, rule := range a.Forwards {
			if a.Kind == "nat" {
				c.print("Forwarding(%d)=%q\n", k, rule)
			}
		}
	}
}
