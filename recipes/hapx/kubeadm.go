package hapx

import (
	"cmp"
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/kubeadm"
)

// Kubeadm describes a file for kubeadm init --config that sets the control plane
// endpoint to the main VIP.
type Kubeadm struct {
	Group string // inventory group that gets the file; default: none, and no file is written
	Port  uint16 // port of the endpoint; default: that of the first frontend on the VIP
	kubeadm.Endpoint
}

// endpoint adds the stage that writes kubeadm's file.
func (r Recipe) endpoint(p *recipes.Play) error {
	k := r.Kubeadm
	if k.Group == "" {
		return nil
	}
	hosts, err := p.Inventory.Group(k.Group)
	if err != nil {
		return fmt.Errorf("kubeadm: %w", err)
	}
	port := cmp.Or(k.Port, cmp.Or(health.Ports(r.VIP.Addr(), r.Proxy)...))
	if port == 0 {
		return fmt.Errorf("kubeadm: no frontend is known to listen on %v: set kubeadm.port", r.VIP.Addr())
	}
	if err := k.Validate(); err != nil {
		return err
	}
	k.Address = netip.AddrPortFrom(r.VIP.Addr(), port).String()
	p.Stage("endpoint", hosts, k.Endpoint)
	return nil
}
