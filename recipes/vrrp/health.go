package vrrp

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Health configures a periodic check on each node: haproxy and keepalived must
// run, and both the local haproxy and the VIP must accept connections. Results go
// to the journal of vrrp-health.service, which fails if any check does. A VIP in
// VIPNetworks is checked only by the node that holds it.
type Health struct {
	Off     bool          // disable the check, and remove it if installed; default false
	Every   time.Duration // interval between checks; default 1m
	Restart bool          // restart haproxy if it does not accept connections, unless it was stopped or disabled; default false
}

const (
	healthName = "vrrp-health"
	healthPath = "/usr/local/sbin/" + healthName
)

func (c Health) withDefaults() Health {
	c.Every = cmp.Or(c.Every, time.Minute)
	return c
}

// script returns the program of the check.
func (r Recipe) script() (string, error) {
	return files.Render("vrrp-health", struct {
		VIP, Listens string
		Port         int
		Restart      bool
		Unrouted     bool
	}{r.VIP.Addr().String(), r.listens(), r.Port, r.Health.Restart, vip.Within(r.VIP, r.VIPNetworks...)})
}

// listens returns an address of the local haproxy, or "" if it listens only on
// VIPs, which may be elsewhere.
func (r Recipe) listens() string {
	vips := health.Bound(r.VIPs(), r.Proxy)
	for _, l := range r.Proxy.Listeners() {
		switch {
		case int(l.Port) != r.Port || !l.Address.IsValid() || slices.Contains(vips, l.Address):
		case l.Address == netip.IPv4Unspecified():
			return "127.0.0.1"
		case l.Address == netip.IPv6Unspecified():
			return "::1"
		default:
			return l.Address.String()
		}
	}
	return ""
}

// health is the role of a node that checks itself.
func (r Recipe) health() recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		timer := systemd.Timer{
			Name: healthName, Description: "Check of haproxy and the address " + r.VIP.Addr().String(),
			Command: healthPath, OnBoot: r.Health.Every, Every: r.Health.Every, Absent: r.Health.Off,
		}
		ts, err := timer.Tasks()
		if err != nil {
			return err
		}
		if r.Health.Off {
			h.Do(append(ts, file.Absent{Path: healthPath})...)
			return nil
		}
		body, err := r.script()
		if err != nil {
			return err
		}
		h.Do(file.Content{Path: healthPath, Body: body, Mode: 0o755, Owner: "root:root"})
		h.Do(ts...)
		return nil
	})
}
