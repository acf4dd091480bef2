// Package haproxy provides the role of a TCP and HTTP load balancer.
package haproxy

import (
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/relay"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Proxy is a load balancer. Bind and Servers describe its main frontend and
// backend, in TCP mode; Frontends and Backends add others. Zero fields take their
// defaults, which balance the Kubernetes API servers kube-mast01, 02 and 03.
//
// If haproxy rejects the configuration, the task fails, and the old file and the
// running process are unchanged.
type Proxy struct {
	ManagedBy Manager `yaml:"-"` // set by the calling recipe
	Backup    bool    `yaml:"-"` // keep the files that are replaced, as file.Content does

	Bind    string   // listen address, ADDRESS:PORT, preferably not a VIP; default "*:6443"
	Servers []Server // servers of the main backend, or an empty list for no main frontend and backend; default: kube-mast01, kube-mast02 and kube-mast03, port 6443
	Balance string   // load balancing algorithm; default "roundrobin"
	Check   Check    // health check of the main backend; default: a TCP connection
	Fall    int      // failed checks before a server is marked down; default 3
	Rise    int      // successful checks before a server is marked up; default 2

	Frontend string // frontend name; default "kubernetes-apiserver-https"
	Backend  string // backend name; default "kubernetes-master-nodes"

	Frontends []Frontend // further frontends; default: none
	Backends  []Backend  // further backends; default: none
	Extra     Extra      // free text for each section; default: none

	Certificates map[string]Certificate // TLS certificates by name, each with a PEM chain and key, installed as /etc/haproxy/certificates/NAME.pem; default: none
	Files        map[string]string      // contents of CA files, maps and error pages by name, installed as /etc/haproxy/files/NAME and shown in diffs; default: none

	// ErrorFiles maps HTTP status codes to the responses that replace haproxy's own (errorfile). Each is a
	// name in files, or a path on the nodes, such as Debian's /etc/haproxy/errors/503.http; default: none.
	ErrorFiles map[string]string

	File   string // path of your own haproxy.cfg, relative to the inventory, to use instead of a generated one; default: none
	Config string // text of your own haproxy.cfg, as an alternative to file; default: none

	Nameservers []Nameserver // DNS servers that resolve server names at run time; default: dns-01, 192.168.4.1:53
	Resolver    Resolver     // DNS retries and hold times
	NoResolvers bool         // resolve names only at startup; default false
	InitAddress string       // methods for resolving server addresses at startup (init-addr); default "last,libc,none"

	ClientTimeout  time.Duration // idle timeout for clients; default 20s
	ServerTimeout  time.Duration // idle timeout for servers; default 20s
	ConnectTimeout time.Duration // timeout for connecting to a server; default 4s
	CheckTimeout   time.Duration // timeout for a health check's response, once connected; default: the check interval
	TunnelTimeout  time.Duration // idle timeout of established TCP and WebSocket connections; negative leaves them to the client and server timeouts; default: 1h, or the longest of those timeouts
	HardStopAfter  time.Duration // how long connections may stay open after a reload; negative means no limit; default: 1h, or the longest idle timeout
	NoRedispatch   bool          // retry a failed connection on the same server instead of another; default false

	Mode           string // mode of the defaults section, "http" or "tcp"; default "http"
	MaxConnections int    // limit on all concurrent connections; default: haproxy derives it from the open file limit

	NoReachTest bool // do not test whether each node reaches the servers, so that lost backends move no VIP and verify skips that check; default false

	Stats   Stats // stats page settings
	NoStats bool  // disable the stats page; default false

	Ciphers         string // cipher list for TLS up to 1.2, in OpenSSL's notation; default: a built-in list
	TLSOptions      string // TLS options for listeners; default "no-sslv3"
	CABase          string `yaml:"ca_base"` // base directory for CA certificates; default "/etc/ssl/certs"
	CertificateBase string // base directory for certificates with keys; default "/etc/ssl/private"

	Socket        string        // runtime API socket, under /run/haproxy; default "/run/haproxy/admin.sock"
	SocketTimeout time.Duration // idle timeout of the runtime API; default 30s
	Logs          []string      // log targets, each with a facility and an optional level; default: "/dev/log local0" and "/dev/log local1 notice"
	LogFile       bool          // install rsyslog, and have it write haproxy's messages to /var/log/haproxy.log; default false
}

// Resolver configures haproxy's DNS lookups.
type Resolver struct {
	Retries    int           // queries to send before giving up on a nameserver; default 3
	Retry      time.Duration // interval between retries; default 1s
	HoldValid  time.Duration // how long a valid answer is used; default 10s
	HoldFailed time.Duration // how long the last address is kept once lookups fail; default 30s
}

// Manager selects what starts and stops haproxy.
type Manager string

// The managers. The zero value is Systemd.
const (
	Systemd Manager = "" // also written "systemd"

	// Pacemaker runs haproxy through the resource agent ocf:heartbeat:haproxy, which
	// the role installs. The systemd unit is stopped and disabled, so that no second
	// haproxy runs outside the cluster's control. That does not affect the agent's
	// process. A unit that the recipe hapx has made a relay for reloads stays on.
	Pacemaker Manager = "pacemaker"

	// PacemakerUnit is Pacemaker with the resource systemd:haproxy. The unit
	// is disabled; whether it runs is up to the cluster. Debian's package
	// starts it on every node when it is installed; once there is a resource,
	// the cluster notices and stops all but one.
	PacemakerUnit Manager = "pacemaker-unit"
)

// Nameserver is one DNS server.
type Nameserver struct {
	Name    string         // one word, unique among the nameservers; required
	Address netip.AddrPort // IP:PORT; required
}

// Reload is the name of the handler that makes haproxy read its configuration.
const Reload = "reload haproxy"

// On writes the configuration before installing the package, because installation
// starts the service.
func (p Proxy) On(h *recipes.Host) error { return p.on(h, nil) }

// Behind returns the proxy's role with a firewall, which is applied after haproxy has
// accepted the configuration and before it starts or reloads. A rejected configuration
// then cannot close the ports of the one that keeps running.
func (p Proxy) Behind(firewall recipes.Role) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error { return p.on(h, firewall) })
}

func (p Proxy) on(h *recipes.Host, firewall recipes.Role) error {
	p = p.WithDefaults()
	if err := p.check(); err != nil {
		return err
	}
	body, err := p.render()
	if err != nil {
		return err
	}
	h.Do(file.Directory{Path: "/etc/haproxy", Mode: 0o755})
	h.DoThen(p.current(body, p.reload(h)), p.reload(h))
	p.installFiles(h, p.reload(h))
	h.DoThen(p.configuration(body), p.reload(h))
	if firewall != nil {
		if err := firewall.On(h); err != nil {
			return err
		}
	}
	h.Do(packages.Set{Names: []string{"haproxy"}}, stateSaver())
	installRecorder(h)
	if p.LogFile {
		installLogFile(h)
	}
	switch p.ManagedBy {
	case Pacemaker:
		if err := installAgent(h, p.Backup); err != nil {
			return err
		}
		h.Do(relay.OrOff())
	case PacemakerUnit:
		prepareUnit(h, unitSettings+onlyOnce)
		h.Do(systemd.Unit{Name: "haproxy", Boot: systemd.Disabled})
	default:
		prepareUnit(h, unitSettings)
		h.Do(systemd.Running("haproxy"), p.duplicates())
	}
	return nil
}

// duplicates returns a check that precedes the reload, so it goes by the new listeners.
func (p Proxy) duplicates() duplicate.Check {
	next := []netip.AddrPort{}
	for _, l := range bindableOf("", p.sections(), vip.Kernel{}).Listeners {
		next = append(next, netip.AddrPortFrom(l.Address, l.Port))
	}
	return duplicate.Check{Next: next}
}

func (p Proxy) reload(h *recipes.Host) *recipes.Handler {
	if p.ManagedBy == Pacemaker {
		return h.Handler(Reload, agentReload{})
	}
	return h.Handler(Reload, unitReload{"haproxy"})
}
