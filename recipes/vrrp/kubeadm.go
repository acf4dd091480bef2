package vrrp

import (
	"cmp"
	"net"
	"path"
	"regexp"
	"strconv"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Kubeadm describes a file for kubeadm init --config that sets the control plane
// endpoint to the VIP. It sets nothing else; merge it into your own file if you
// need more.
type Kubeadm struct {
	Path    string // file to write, or "none"; a non-default directory must already exist; default "/etc/kubernetes/kubeadm-endpoint.yaml"
	Group   string // inventory group that gets the file; default "vrrp"
	Version string // kubeadm.k8s.io API version: "v1beta4" since Kubernetes 1.31, "v1beta3" before; default "v1beta4"
}

const (
	none      = "none"
	directory = "/etc/kubernetes" // kubeadm's own
)

var kubeadmVersion = regexp.MustCompile(`^v1beta[34]$`)

func (k Kubeadm) withDefaults() Kubeadm {
	k.Path = cmp.Or(k.Path, directory+"/kubeadm-endpoint.yaml")
	k.Group = cmp.Or(k.Group, "vrrp")
	k.Version = cmp.Or(k.Version, "v1beta4")
	return k
}

// Endpoint returns the control plane endpoint, such as "192.168.1.100:6443".
func (r Recipe) Endpoint() string {
	r = r.WithDefaults()
	return net.JoinHostPort(r.VIP.Addr().String(), strconv.Itoa(r.Port))
}

// kubeadmOf returns the role that writes the file, if the group is the configured
// one.
func (r Recipe) kubeadmOf(group string) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if r.Kubeadm.Path == none || r.Kubeadm.Group != group {
			return nil
		}
		body, err := files.Render("kubeadm.yaml", struct{ Version, Endpoint string }{r.Kubeadm.Version, r.Endpoint()})
		if err != nil {
			return err
		}
		if path.Dir(r.Kubeadm.Path) == directory {
			h.Do(file.Directory{Path: directory, Mode: 0o755})
		}
		h.Do(file.Content{Path: r.Kubeadm.Path, Body: body, Owner: "root:root"})
		return nil
	})
}
