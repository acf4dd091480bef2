// Package corosync provides the roles that manage cluster membership.
package corosync

import (
	"net/netip"
	"path"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Member is the role of a corosync cluster member. All members must use the same
// values. Nodes and Key are required; other zero fields take their defaults. The
// calling recipe sets the fields that an inventory cannot.
//
// Members communicate over knet: unicast, authenticated and encrypted; see
// corosync.conf(5).
type Member struct {
	Cluster string    `yaml:"-"` // name, at most 15 bytes; default "haproxy-cluster"
	Nodes   []Node    `yaml:"-"` // every member, in the same order on each
	Key     sh.Secret `yaml:"-"` // 128 to 4096 bytes, the same on every member

	Token            time.Duration // token timeout after which a node is considered lost, regardless of cluster size (token_coefficient is 0); default 3s
	TokenRetransmits int           // token retransmissions before it is considered lost; default 10
	CryptoCipher     string        // cipher that encrypts cluster traffic; default "aes256"
	CryptoHash       string        // hash that authenticates cluster traffic; default "sha256"
	Port             int           // UDP port, default 5405
	LogFile          string        // path of corosync's log; default "/var/log/corosync/corosync.log"
	SyslogFacility   string        // "daemon" or "local0" to "local7"; default "daemon"
	Debug            bool          // enable debug logging; default false

	// Links lists up to seven more networks between the nodes, so that the cluster
	// survives the loss of one; default: none. The addresses must already exist.
	Links []Link

	// TwoNode keeps one of two nodes quorate when it loses the other. By default it is
	// on if there are exactly two nodes. It must be off with a quorum device.
	TwoNode *bool

	// Device is the quorum device; nil means none. It turns TwoNode off. Each member
	// must run corosync-qdevice; see package qdevice.
	Device *Device `yaml:"-"`

	// WaitForAll makes a starting cluster wait until all nodes have been online
	// together. By default corosync enables it with TwoNode, so after a power failure
	// a lone node stays down until an administrator intervenes. Without it, two nodes
	// that start partitioned may both become active.
	WaitForAll *bool

	// Then lists units to restart after corosync, such as pacemaker. If a unit
	// requires corosync's, systemd restarts both, and its pending handler is no longer
	// needed.
	Then []string `yaml:"-"`

	// Rolling restarts the members one at a time; nil restarts all at once. Most
	// changes, including nodes and votes, need only a reload once all members have the
	// file (corosync-cfgtool -R). A new key or cipher always restarts all at once. A
	// new cluster name or port uses the rolling update, but the first restarted member
	// cannot find the others: the gate fails, and you must restart them manually.
	Rolling *recipes.Rolling `yaml:"-"`
}

// Node is one member as the others see it.
type Node struct {
	Name    string // inventory host name
	ID      int    // positive and unique; must never change
	Address netip.Addr
}

// The handler names. Everywhere restarts all members at once, after all have the
// new key or cipher, because old and new cannot communicate. If a member has
// failed, none restarts or reloads, since it would keep the old configuration.
const (
	RestartEverywhere = "restart corosync everywhere"
	Reload            = "reload corosync"
	Restart           = "restart corosync"
)

const (
	directory = "/etc/corosync"
	keyPath   = directory + "/authkey"
	confPath  = directory + "/corosync.conf"
)

// On writes the key and configuration before installing the package, which would
// otherwise start a single-node cluster. Restarting corosync also stops and starts
// pacemaker in the right order, because its unit requires corosync's.
func (m Member) On(h *recipes.Host) error {
	m = m.WithDefaults()
	if err := m.check(h.Name); err != nil {
		return err
	}
	body, err := m.render()
	if err != nil {
		return err
	}
	everywhere := h.Handler(RestartEverywhere, systemd.Restart("corosync"))
	everywhere.Rolling = &recipes.Rolling{Name: m.Cluster + " everywhere", Serial: recipes.Batches{recipes.Percent(100)}, Rank: "echo 0"}
	reload := h.Handler(Reload, m.reload())
	reload.Rolling = &recipes.Rolling{Name: m.Cluster + " reload", Serial: recipes.Batches{recipes.Percent(100)}, Rank: "echo 0"}
	restart := h.Handler(Restart, systemd.Restart("corosync"))
	restart.Rolling = m.Rolling
	all, turns := []*recipes.Handler{everywhere}, []*recipes.Handler{restart}
	for _, unit := range m.Then {
		then := h.Handler("restart "+unit, systemd.Restart(unit))
		then.Rolling = m.Rolling
		all, turns = append(all, then), append(turns, then)
	}

	h.Do(file.Directory{Path: directory, Mode: 0o755, Owner: "root:root"})
	if logs := path.Dir(m.LogFile); logs != "/var/log" {
		h.Do(file.Directory{Path: logs, Mode: 0o755, Owner: "root:root"})
	}
	h.DoThen(file.Secret{Path: keyPath, Body: m.Key, Mode: 0o400, Owner: "root:root"}, all...)
	h.DoThen(crypto{Path: confPath, Cipher: m.CryptoCipher, Hash: m.CryptoHash}, all...)
	h.DoThen(startup{Path: confPath, Body: body, Verify: verify.Corosync()}, append([]*recipes.Handler{reload}, turns...)...)
	h.DoThen(file.Content{Path: confPath, Body: body, Mode: 0o644, Owner: "root:root", Verify: verify.Corosync()}, reload)
	h.Do(packages.Set{Names: []string{"corosync"}}, systemd.Running("corosync"))
	return nil
}
