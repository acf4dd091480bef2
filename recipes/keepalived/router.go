// Package keepalived provides the role of a VRRP router, keepalived(8): a host
// whose VIPs move to another host when it fails.
package keepalived

import (
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Router is one member of a virtual router, in which one member holds the VIPs.
// Interface and VIPs are required; other zero fields take their defaults. The
// calling recipe sets the fields that an inventory cannot. [Agree] checks that the
// members' settings are compatible.
//
// VRRP has no quorum or fencing, even with a third router. During a network
// partition, healthy routers on both sides hold the VIPs (split-brain); afterwards
// the one with the lower priority releases them.
//
// IPv4 uses VRRP version 2, and IPv6 version 3.
type Router struct {
	Name     string // VRRP instance name; default "VI_1"
	RouterID int    // VRID, 1 to 255, unique among the virtual routers on the link; default 51

	Interface string         `yaml:"-"` // interface for VRRP traffic and the VIPs
	State     State          `yaml:"-"` // initial state; default Backup
	Priority  int            `yaml:"-"` // 1 to 254, the highest holds the addresses; default 100
	VIPs      []netip.Prefix `yaml:"-"` // each with its network's prefix length; all of the same IP version

	VIPInterface string `yaml:"-"` // interface for VIPs, if it differs from Interface

	// Extra lists addresses of either IP version that move with VIPs; each needs a NIC.
	// They are not advertised, so the routers still agree while one is being added.
	Extra []vip.Address `yaml:"-"`

	// ExtraWeight is added to the priority while an interface that only Extra uses is
	// down, -253 to -1; see [Script.Weight]. The default, 0, takes the router out of
	// service, so no router holds any VIP if that interface is down on all of them.
	ExtraWeight int `yaml:"-"`

	// Auth is a password of 1 to 8 characters. Version 2 sends it in clear text, so it
	// only guards against an accidentally shared RouterID. Version 3 has no password.
	Auth sh.Secret `yaml:"-"`

	// AdvertInterval is the interval between advertisements; default 1s. A router that
	// misses three is considered down. Version 2 allows whole seconds up to 255s, and
	// version 3 allows 10ms to 40.95s (RFC 5798).
	AdvertInterval time.Duration

	// Refresh is how often the active router announces the VIPs to its neighbors, in
	// whole seconds; default 5s. This corrects clients' caches after a split-brain,
	// which the remaining active router may not have noticed.
	Refresh time.Duration

	// NoPreempt keeps the VIPs in place when a router with a higher priority returns;
	// default false. All routers must then start as backups.
	NoPreempt bool

	// UnicastSource and UnicastPeers are the addresses of this router and of all
	// others, for networks that drop multicast (224.0.0.18, ff02::12). Set both or
	// neither.
	UnicastSource netip.Addr   `yaml:"-"`
	UnicastPeers  []netip.Addr `yaml:"-"`

	Scripts    []Script // checks that must pass for the router to be healthy; default: none
	ScriptUser string   // user that runs the scripts; default "nobody"

	// Notify is the absolute path of a program that runs as root when the router's state
	// changes, with the new state as its third argument; default: none.
	Notify string `yaml:"-"`

	// Preferred marks the router that should hold the VIPs while it is healthy. Unless
	// one of its interfaces is down, hrun waits for that at the end of the role and
	// during rolling updates. Set it on the router with the highest priority, and not
	// with NoPreempt.
	Preferred bool `yaml:"-"`
}

// State is a router's initial state, before it receives any advertisement.
type State string

// The states to start in. The zero value is Backup.
const (
	Backup State = "" // BACKUP
	Master State = "MASTER"
)

// String returns MASTER or BACKUP.
func (s State) String() string {
	if s == Backup {
		return "BACKUP"
	}
	return string(s)
}

// Reload is the name of the handler that makes keepalived read its
// configuration.
const Reload = "reload keepalived"

const (
	directory  = "/etc/keepalived"
	configPath = directory + "/keepalived.conf"
)

// On writes the configuration before installing the package, because installation
// starts the service. It keeps a backup of the old file.
//
// Routers reload one at a time, the active one last. No change needs a restart, so
// it keeps the VIPs. If a shared setting such as the password changes, two routers
// may hold the VIPs until all have reloaded.
func (r Router) On(h *recipes.Host) error {
	r = r.WithDefaults()
	if err := r.check(); err != nil {
		return err
	}
	body, err := r.render(h.Name)
	if err != nil {
		return err
	}
	reload := h.Handler(Reload, systemd.Reload("keepalived"))
	reload.Rolling = r.rolling()
	for _, s := range r.Scripts {
		h.Do(s.Needs(r.ScriptUser)...)
	}
	h.Do(r.installComplete()...)
	h.Do(file.Directory{Path: directory, Mode: 0o755, Owner: "root:root"})
	h.DoThen(current{sh.NewSecret(body)}, reload)
	h.DoThen(r.configuration(body), reload)
	h.Do(packages.Set{Names: []string{"keepalived"}}, systemd.Running("keepalived"))
	if r.Preferred {
		h.Do(r.held(reload))
	}
	return nil
}
