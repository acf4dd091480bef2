package corosync

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// The bounds of the key, from corosync's sources (TOTEM_PRIVATE_KEY_LEN_MIN and
// _MAX): corosync 3 refuses a key outside of them.
const (
	minKey = 128
	maxKey = 4096
)

// minRetransmit is the shortest interval between retransmits that corosync accepts.
const minRetransmit = 30 * time.Millisecond

// What corosync.conf(5) lists.
var (
	ciphers = []string{"none", "aes128", "aes192", "aes256"}
	hashes  = []string{"none", "md5", "sha1", "sha256", "sha384", "sha512"}
)

var (
	clusterName = lazyregexp.New(`^[A-Za-z0-9_.-]{1,15}$`)
	nodeName    = lazyregexp.New(`^[A-Za-z0-9_.-]+$`)
	facility    = lazyregexp.New(`^(daemon|local[0-7])$`) // all that corosync.conf(5) has
	fileName    = lazyregexp.New(`^/[A-Za-z0-9_./-]+$`)
)

// WithDefaults returns a copy with defaults in place of zero fields. TwoNode
// depends on the number of nodes.
func (m Member) WithDefaults() Member {
	m.Cluster = cmp.Or(m.Cluster, "haproxy-cluster")
	m.Token = cmp.Or(m.Token, 3*time.Second)
	m.TokenRetransmits = cmp.Or(m.TokenRetransmits, 10)
	m.CryptoCipher = cmp.Or(m.CryptoCipher, "aes256")
	m.CryptoHash = cmp.Or(m.CryptoHash, "sha256")
	m.Port = cmp.Or(m.Port, 5405)
	m.Links = slices.Clone(m.Links)
	for i, l := range m.Links {
		m.Links[i].Port = cmp.Or(l.Port, m.Port+i+1)
	}
	m.LogFile = cmp.Or(m.LogFile, debianLog)
	m.SyslogFacility = cmp.Or(m.SyslogFacility, "daemon")
	if m.TwoNode == nil && len(m.Nodes) > 0 {
		two := len(m.Nodes) == 2 && m.Device == nil
		m.TwoNode = &two
	}
	return m
}

// check validates the role for one host.
func (m Member) check(host string) error {
	faults := multierror.Append(m.Validate())
	if !slices.ContainsFunc(m.Nodes, func(n Node) bool { return n.Name == host }) {
		faults = multierror.Append(faults, fmt.Errorf("corosync: host %s is not among the nodes", host))
	}
	return faults.ErrorOrNil()
}

// Validate reports every value that corosync would reject or silently misread. A
// recipe can call it to get each error once, instead of once per host.
func (m Member) Validate() error {
	m = m.WithDefaults()
	var faults *multierror.Error
	fault := func(wrong bool, format string, args ...any) {
		if wrong {
			faults = multierror.Append(faults, fmt.Errorf("corosync: "+format, args...))
		}
	}
	fault(!clusterName().MatchString(m.Cluster), "cluster name %q: want 1 to 15 letters, digits, '_', '.' or '-'", m.Cluster)
	fault(m.Key.Len() < minKey || m.Key.Len() > maxKey, "the key has %d bytes, want %d to %d", m.Key.Len(), minKey, maxKey)
	fault(m.Token < time.Millisecond, "token timeout of %v is less than 1 ms", m.Token)
	fault(m.TokenRetransmits < 1, "%d token retransmits, want at least 1", m.TokenRetransmits)
	// corosync spreads them over the timeout, with a fifth of an interval to spare.
	fault(m.Token >= time.Millisecond && m.Token < time.Duration(m.TokenRetransmits)*minRetransmit+minRetransmit/5,
		"token timeout of %v is too short for %d retransmits, which must be %v apart", m.Token, m.TokenRetransmits, minRetransmit)
	fault(!slices.Contains(ciphers, m.CryptoCipher), "cipher %q, want one of %q", m.CryptoCipher, ciphers)
	fault(!slices.Contains(hashes, m.CryptoHash), "hash %q, want one of %q", m.CryptoHash, hashes)
	fault(m.CryptoCipher != "none" && m.CryptoHash == "none", "cipher %s needs a hash too", m.CryptoCipher)
	fault(m.Port < 1 || m.Port > 65535, "port %d, want 1 to 65535", m.Port)
	fault(!fileName().MatchString(m.LogFile) || path.Clean(m.LogFile) != m.LogFile, "log file %q is not a plain absolute path", m.LogFile)
	fault(unusableLog().MatchString(m.LogFile), "corosync cannot create the log file %s: choose one outside /proc and /sys", m.LogFile)
	fault(!facility().MatchString(m.SyslogFacility), "syslog facility %q, want daemon or local0 to local7", m.SyslogFacility)
	fault(m.TwoNode != nil && *m.TwoNode && m.Device != nil, "two_node and a quorum device are mutually exclusive")
	if m.Device != nil {
		err := m.Device.validate()
		fault(err != nil, "quorum device: %w", err)
	}
	fault(m.TwoNode != nil && *m.TwoNode && len(m.Nodes) != 2, "two_node with %d nodes", len(m.Nodes))

	names, ids, addresses := map[string]bool{}, map[int]bool{}, map[netip.Addr]bool{}
	for _, n := range m.Nodes {
		fault(!nodeName().MatchString(n.Name) || names[n.Name], "node %q: a name must be a single word, and unique", n.Name)
		fault(n.ID < 1 || ids[n.ID], "node %s: id %d is not positive, or not unique", n.Name, n.ID)
		fault(!n.Address.IsValid() || n.Address.IsUnspecified(), "node %s has no address", n.Name)
		fault(strings.ContainsFunc(n.Address.Zone(), func(r rune) bool { return r <= ' ' || strings.ContainsRune("{}#", r) }), "node %s: %q is not a valid zone", n.Name, n.Address.Zone())
		fault(n.Address.IsValid() && addresses[n.Address], "node %s: address %v is already used by another node", n.Name, n.Address)
		fault(n.Address.Is4() != m.Nodes[0].Address.Is4(), "node %s: address %v has a different IP version than node %s", n.Name, n.Address, m.Nodes[0].Name)
		names[n.Name], ids[n.ID], addresses[n.Address] = true, true, true
	}
	fault(len(m.Links) >= maxLinks, "%d links, want at most %d", len(m.Links), maxLinks-1)
	for i, l := range m.Links {
		fault(l.Port < 1 || l.Port > 65535, "link %d: port %d, want 1 to 65535", i+1, l.Port)
		for _, n := range m.Nodes {
			address, first := l.Addresses[n.Name], l.Addresses[m.Nodes[0].Name]
			if !address.IsValid() || address.IsUnspecified() {
				fault(true, "link %d has no address for node %s", i+1, n.Name)
				continue
			}
			fault(address.Zone() != "", "link %d: address %v must not have a zone", i+1, address)
			fault(addresses[address], "link %d: address %v of node %s is already in use", i+1, address, n.Name)
			fault(first.IsValid() && address.Is4() != first.Is4(), "link %d: addresses %v and %v have different IP versions", i+1, first, address)
			addresses[address] = true
		}
	}
	return faults.ErrorOrNil()
}
