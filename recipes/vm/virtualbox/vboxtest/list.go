package vboxtest

func (c *call) listMachines() {
	for _, m := range c.Machines {
		name := m.Name
		if m.Inaccessible {
			name = "<inaccessible>"
		}
		c.print("\"%s\" {%s}\n", name, m.UUID)
	}
}

// listAdapters prints the lines of the long list that name host-only interfaces.
func (c *call) listAdapters() {
	for _, m := range c.Machines {
		for i, a := range m.Adapters {
			if a.Kind == "hostonly" && !m.Inaccessible {
				c.print("NIC %d:    MAC: %s, Attachment: Host-only Interface '%s', Cable connected: on\n", i+1, a.MAC, a.HostOnly)
			}
		}
	}
}

func (c *call) listInterfaces() {
	for _, h := range c.HostOnly {
		c.print("Name:            %s\nIPAddress:       %s\nNetworkMask:     %s\n\n", h.Name, h.Address, h.Mask)
	}
}
