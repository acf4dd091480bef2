package vboxtest

import (
	"fmt"
	"net/netip"
	"slices"
)

// interfaceAt returns the index of a host-only interface, or -1.
func (w *World) interfaceAt(name string) int {
	return slices.IndexFunc(w.HostOnly, func(h *Interface) bool { return h.Name == name })
}

func (c *call) createInterface() {
	name := c.Named
	for i := 0; name == "" || c.interfaceAt(name) >= 0; i++ {
		name = fmt.Sprintf("vboxnet%d", i)
	}
	c.Named, c.HostOnly = "", append(c.HostOnly, &Interface{Name: name})
	c.print("Interface '%s' was successfully created\n", name)
}

func (w *World) removeInterface(name string) error {
	i := w.interfaceAt(name)
	if i < 0 {
		return errInvalid
	}
	w.HostOnly = slices.Delete(w.HostOnly, i, i+1)
	return nil
}

func (w *World) configureInterface(name, address, mask string) error {
	i := w.interfaceAt(name)
	parsed, err := netip.ParseAddr(address)
	switch {
	case i < 0 || err != nil:
		return errInvalid
	case !netip.MustParsePrefix("192.168.56.0/21").Contains(parsed): // the default of /etc/vbox/networks.conf
		return errDenied
	}
	w.HostOnly[i].Address, w.HostOnly[i].Mask = address, mask
	return nil
}
