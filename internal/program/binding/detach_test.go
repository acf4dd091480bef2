package binding

import (
	"net/netip"
	"reflect"
	"testing"
)

type site struct {
	Address netip.Addr
	Ports   []int
	Aliases map[string]*site
	Parent  *site

	calls *int
}

func TestDetachedValueSharesNothing(t *testing.T) {
	address := netip.MustParseAddr("192.0.2.1")
	original := &site{Address: address, Ports: []int{80}, calls: new(int)}
	original.Aliases = map[string]*site{"www": {Ports: []int{443}, Parent: original}}

	own := detached(reflect.ValueOf(original), map[uintptr]bool{}).Interface().(*site)
	if own.Address != address || own.Ports[0] != 80 || own.Aliases["www"].Ports[0] != 443 {
		t.Errorf("a parameter is lost: %+v", own)
	}
	if own.calls != nil || own.Aliases["www"].Parent != nil {
		t.Errorf("it keeps an unexported pointer or a cycle: %+v", own)
	}

	own.Ports[0] = 1
	own.Aliases["www"].Ports[0] = 1
	clear(own.Aliases)
	www := original.Aliases["www"]
	if original.Ports[0] != 80 || www == nil || www.Ports[0] != 443 || www.Parent != original {
		t.Errorf("the original has changed: %+v", original)
	}
}
