package inventory

import (
	"fmt"
	"net/netip"
	"reflect"
)

// textFault rewrites netip's parse errors, which mention Go functions.
func textFault(s string, into reflect.Value, err error) error {
	switch into.Interface().(type) {
	case netip.Prefix:
		return fmt.Errorf("%q is not an address in CIDR notation, such as 192.168.4.11/24", s)
	case netip.AddrPort:
		return fmt.Errorf("%q is not an address with a port, such as 192.168.4.11:53", s)
	case netip.Addr:
		return fmt.Errorf("%q is not an address, such as 192.168.4.11", s)
	}
	return err
}
