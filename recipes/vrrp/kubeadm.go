package vrrp

import (
	"net"
	"strconv"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/kubeadm"
)

// Kubeadm describes a file for kubeadm init --config that sets the control plane
// endpoint to the VIP. It sets nothing else; merge it into your own file if you
// need more.
type Kubeadm struct {
	Path    string // file to write, or "none"; a non-default directory must already exist; default "/etc/kubernetes/kubeadm-endpoint.yaml"
	Group   string // group whose hosts get the file; "vrrp" always means this cluster's nodes; default "vrrp"
	Version string // kubeadm.k8s.io API version: "v1beta4" since Kubernetes 1.31, "v1beta3" before; default "v1beta4"
}

const none = "none"

func (k Kubeadm) withDefaults() Kubeadm {
	e := k.role("").WithDefaults()
	k.Path, k.Version = e.Path, e.Version
	return k
}

func (k Kubeadm) role(address string) kubeadm.Endpoint {
	return kubeadm.Endpoint{Address: address, Path: k.Path, Version: k.Version}
}

// Endpoint returns the control plane endpoint, such as "192.168.1.100:6443".
func (r Recipe) Endpoint() string {
	r = r.Settled()
	return net.JoinHostPort(r.VIP.Addr().String(), strconv.Itoa(r.Port))
}

// kubeadmOf returns the role that writes the file, if the group is the configured
// one.
func (r Recipe) kubeadmOf(group string) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if r.Kubeadm.Path == none || r.Kubeadm.Group != group {
			return nil
		}
		return r.Kubeadm.role(r.Endpoint()).On(h)
	})
}
