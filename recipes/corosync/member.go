// Package corosync provides the roles that manage cluster membership.
package corosync

import (
	"net/netip"
	"path"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks"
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
	LogFile          string        // path of corosync's log; on RHEL, /var/log/cluster/corosync.log replaces /var/log/corosync/corosync.log; default "/var/log/corosync/corosync.log"
	SyslogFacility   string        // "daemon" or "local0" to "local7"; default "daemon"
	Debug            bool          // enable debug logging; default false

	// Links lists up to seven more networks between the nodes, so that the cluster
	// survives the loss of one; default: none. The addresses must already exist.
	Links []Link

	// TwoNode keeps one of two nodes quorate when it loses the other. It must be off with
	// a quorum device. Default: true with two nodes and no quorum device.
	TwoNode *bool

	// Device is the quorum device; nil means none. It turns TwoNode off. Each member
	// must run corosync-qdevice; see package qdevice.
	Device *Device `yaml:"-"`

	// WaitForAll makes a starting cluster wait until all nodes have been online together
	// before it has quorum. It keeps a node that boots alone from serving only if
	// pacemaker's quorum policy is not "ignore". Default: same as TwoNode.
	WaitForAll *bool

	// Then lists units to restart after corosync, such as pacemaker. If a unit
	// requires corosync's, systemd restarts both, and its pending handler is no longer
	// needed.
	Then []string `yaml:"-"`

	// Rolling restarts the members one at a time; nil restarts all at once. Most
	// changes, including nodes and votes, need only a reload once all members have the
	// file (corosync-cfgtool -R). A new key, cipher, cluster name, port, link or
	// node address always restarts all at once.
	Rolling *recipes.Rolling `yaml:"-"`

	// Maintenance keeps the service running during restarts and changes of the node
	// list. If nil, a restart stops it, and a reload that would lose quorum fails.
	Maintenance *Maintenance `yaml:"-"`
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
	EnterMaintenance  = "enter maintenance mode"
	RestartEverywhere = "restart corosync everywhere"
	Reload            = "reload corosync"
	PurgeNodes        = "purge removed nodes"
	Restart           = "restart corosync"
	LeaveMaintenance  = maintenance.LastHandler
)

const (
	directory = "/etc/corosync"
	keyPath   = directory + "/authkey"
	confPath  = directory + "/corosync.conf"
	pidPath   = "/run/corosync.pid"
)

// On writes the key and configuration before installing the package, which would
// otherwise start a single-node cluster. Restarting corosync also stops and starts
// pacemaker in the right order, because its unit requires corosync's. Replaced
// files are kept as PATH.~N~.
func (m Member) On(h *recipes.Host) error {
	m = m.WithDefaults()
	if err := m.check(h.Name); err != nil {
		return err
	}
	body, err := m.render()
	if err != nil {
		return err
	}
	m.installRecorder(h)
	notify := m.handlers(h)
	h.Do(file.Directory{Path: directory, Mode: 0o755, Owner: "root:root"})
	if !slices.Contains([]string{"/var/log", "/tmp", "/var/tmp"}, path.Dir(m.LogFile)) { // shared ones keep their modes
		h.Do(m.logDirectory())
	}
	warnings := map[kind]string{
		transport: m.Maintenance.warning("corosync restarts"),
		startup:   m.Maintenance.warning("corosync restarts"),
		nodeList:  m.Maintenance.warning("the node list changes"),
	}
	for _, k := range []kind{transport, startup, nodeList, tuning} {
		h.DoThen(current{Kind: k, Body: body, Warning: warnings[k]}, notify[k]...)
	}
	key := file.Secret{Path: keyPath, Body: m.Key, Mode: 0o400, Owner: "root:root", Backup: true}
	h.Do(keyNotice{Secret: key, Warning: warnings[transport]})
	h.DoThen(key, notify[transport]...)
	for _, k := range []kind{transport, startup, nodeList} {
		h.DoThen(m.withLog(body, func(body, _ string) tasks.Task {
			return change{Kind: k, Path: confPath, Body: body, Verify: verify.Corosync(), Warning: warnings[k]}
		}), notify[k]...)
	}
	h.DoThen(m.withLog(body, func(body, _ string) tasks.Task {
		return file.Content{Path: confPath, Body: body, Mode: 0o644, Owner: "root:root", Verify: verify.Corosync(), Backup: true}
	}), notify[tuning]...)
	h.Do(packages.Portable("corosync"), systemd.Running("corosync"))
	return nil
}

// handlers declares the handlers, and returns those that each kind of change
// notifies. Each is a rolling update, so it starts only after all members have
// finished the previous one.
func (m Member) handlers(h *recipes.Host) map[kind][]*recipes.Handler {
	declare := func(name string, do tasks.Action, r *recipes.Rolling) []*recipes.Handler {
		handler := h.Handler(name, do)
		handler.Rolling = r
		return []*recipes.Handler{handler}
	}
	step := func(name string, size recipes.Size) *recipes.Rolling {
		return &recipes.Rolling{Name: m.Cluster + " " + name, Serial: recipes.Batches{size}}
	}
	var enter, purge, then, leave []*recipes.Handler
	if m.Maintenance != nil {
		enter = declare(EnterMaintenance, entering(m.Maintenance.Enter), step("pause", recipes.Hosts(1)))
	}
	everywhere := declare(RestartEverywhere, m.Maintenance.restart(m.restarts()), step("everywhere", recipes.Percent(100)))
	reload := declare(Reload, m.reload(), step("reload", recipes.Hosts(1)))
	if m.Maintenance != nil && m.Maintenance.Purge != nil {
		purge = declare(PurgeNodes, m.Maintenance.Purge, step("purge", recipes.Percent(100)))
	}
	restart := declare(Restart, m.Maintenance.restart(m.restarts()), m.Rolling)
	for _, unit := range m.Then {
		then = append(then, declare("restart "+unit, systemd.Restart(unit), m.Rolling)...)
	}
	if m.Maintenance != nil {
		leave = declare(LeaveMaintenance, m.Maintenance.Leave, step("resume", recipes.Hosts(1)))
	}
	return map[kind][]*recipes.Handler{
		transport: slices.Concat(enter, everywhere, then, leave),
		startup:   slices.Concat(enter, reload, restart, then, leave),
		nodeList:  slices.Concat(enter, reload, purge, leave),
		tuning:    reload,
	}
}

// restarts returns the names of the handlers that restart one member at a time.
func (m Member) restarts() []string {
	names := []string{Restart}
	for _, unit := range m.Then {
		names = append(names, "restart "+unit)
	}
	return names
}
