// Package kubeadm tells kubeadm where the Kubernetes control plane is.
package kubeadm

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Endpoint is the role that writes a file for kubeadm init --config, with
// controlPlaneEndpoint and nothing else.
type Endpoint struct {
	Address string `yaml:"-"` // HOST:PORT of the control plane

	Path    string // file to write; a non-default directory must already exist; default "/etc/kubernetes/kubeadm-endpoint.yaml"
	Version string // kubeadm.k8s.io API version: "v1beta4" since Kubernetes 1.31, "v1beta3" before; default "v1beta4"
}

const directory = "/etc/kubernetes"

// WithDefaults returns a copy with defaults in place of zero fields.
func (e Endpoint) WithDefaults() Endpoint {
	e.Path = cmp.Or(e.Path, directory+"/kubeadm-endpoint.yaml")
	e.Version = cmp.Or(e.Version, "v1beta4")
	return e
}

// Validate rejects an invalid path or version.
func (e Endpoint) Validate() error {
	e = e.WithDefaults()
	var errs []error
	if !path.IsAbs(e.Path) || path.Clean(e.Path) != e.Path {
		errs = append(errs, fmt.Errorf("kubeadm: %q is not a clean absolute path", e.Path))
	}
	if e.Version != "v1beta3" && e.Version != "v1beta4" {
		errs = append(errs, fmt.Errorf("kubeadm: version %q, want v1beta3 or v1beta4", e.Version))
	}
	return errors.Join(errs...)
}

// On writes the file.
func (e Endpoint) On(h *recipes.Host) error {
	e = e.WithDefaults()
	if err := e.Validate(); err != nil {
		return err
	}
	body, err := files.Render("kubeadm.yaml", struct{ Version, Endpoint string }{e.Version, e.Address})
	if err != nil {
		return err
	}
	if path.Dir(e.Path) == directory {
		h.Do(file.Directory{Path: directory, Mode: 0o755})
	}
	h.Do(file.Content{Path: e.Path, Body: body, Owner: "root:root"})
	return nil
}
