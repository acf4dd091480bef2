package haproxy

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
)

// Frontend accepts connections, and passes them to backends.
type Frontend struct {
	Name string   // one word, unique among the frontends; required
	Bind []string // listen addresses, each ADDRESS:PORT; required
	Mode string   // "tcp" or "http"; default "tcp"

	Certificates []string // terminate TLS with these certificates, chosen by SNI: names from the proxy's certificates, or absolute paths on the nodes; default: no TLS
	ClientCA     string   `yaml:"client_ca"` // require client certificates from this CA: a name from the proxy's files, or an absolute path on the nodes; default: none
	AcceptProxy  bool     // require a PROXY protocol header from clients; default false
	BindOptions  string   // further arguments of each bind line, such as "alpn h2,http/1.1"; default: none

	ACLs    map[string]string `yaml:"acls"` // named conditions, such as api: "path_beg /api"; default: none
	Rules   []string          // haproxy rules in order, such as "http-request deny if !office"; default: none
	Routes  []Route           // conditional backends, of which the first match wins; default: none
	Backend string            // backend for traffic that matches no route; default: none

	ForwardFor     bool          // add the header X-Forwarded-For, in http mode; default false
	CloseIdle      bool          // on a reload, close idle HTTP connections at once instead of after their next response, as haproxy before 2.4 requires; default false
	MaxConnections int           // limit on concurrent connections; default: the proxy's
	ClientTimeout  time.Duration // idle timeout for clients; default: the proxy's
	StickTable     StickTable    // counters for rules, such as request rates; default: none
	Extra          string        // lines to append to the section; default: none
}

// Route sends matching traffic to a backend.
type Route struct {
	Backend string // backend name; required
	If      string // haproxy condition, such as "api !office" or "{ path_beg /api }"; required
}

// frontends returns all frontends with their defaults, the main one first.
func (p Proxy) frontends() []Frontend {
	var all []Frontend
	if len(p.Servers) > 0 {
		all = append(all, Frontend{Name: p.Frontend, Bind: []string{p.Bind}, Backend: p.Backend, Extra: p.Extra.Frontend})
	}
	all = append(all, p.Frontends...)
	for i := range all {
		all[i].Mode = cmp.Or(all[i].Mode, "tcp")
	}
	return all
}

// targets returns the names of the backends that the frontend uses.
func (f Frontend) targets() (names []string) {
	for _, r := range f.Routes {
		names = append(names, r.Backend)
	}
	if f.Backend != "" {
		names = append(names, f.Backend)
	}
	return names
}

func (f Frontend) section() (s directives) {
	var options directives
	options.addIf(len(f.Certificates) > 0, "ssl")
	for _, name := range f.Certificates {
		options.add("crt", certificatePath(name))
	}
	options.addIf(f.ClientCA != "", "verify required ca-file", filePath(f.ClientCA))
	options.addIf(f.AcceptProxy, "accept-proxy")

	s.add("frontend", f.Name)
	for _, bind := range f.Bind {
		s.add("bind", bind, options.inline(), f.BindOptions)
	}
	s.add("mode", f.Mode)
	s.add("option", f.Mode+"log")
	s.addIf(f.Mode == "http" && !f.CloseIdle, "option idle-close-on-response")
	s.addIf(f.ForwardFor, "option forwardfor")
	s.number("maxconn", f.MaxConnections)
	s.duration("timeout client", f.ClientTimeout)
	s.add(f.StickTable.directive())
	s.rules(f.ACLs, f.Rules)
	for _, r := range f.Routes {
		s.add("use_backend", r.Backend, "if", r.If)
	}
	s.text("default_backend", f.Backend)
	return append(s, snippet(f.Extra)...)
}

func (f Frontend) check(p Proxy, sections []proxyconf.Section, fault reporter) {
	if len(f.Bind) == 0 {
		fault("bind is required")
	}
	for _, bind := range f.Bind {
		if err := listens(bind); err != nil {
			fault("bind: %w", err)
		}
	}
	fault.mode(f.Mode)
	for _, name := range f.Certificates {
		fault.reference("certificates", name, slices.Sorted(maps.Keys(p.Certificates)))
	}
	p.checkCA(f.ClientCA, len(f.Certificates) > 0, fault.in("client_ca"))
	if f.ForwardFor && f.Mode != "http" {
		fault("forward_for needs mode: http")
	}
	fault.rules(f.Mode, f.ACLs, f.Rules)
	fault.oneLine(f.BindOptions)
	fault.optionalNumber("max_connections", f.MaxConnections)
	fault.optionalDuration("client_timeout", f.ClientTimeout)
	f.StickTable.check(fault)
	for _, r := range f.Routes {
		if strings.TrimSpace(r.If) == "" {
			fault("the route to %q has no condition: set if", r.Backend)
		}
		fault.oneLine(r.If)
	}
	for _, name := range f.targets() {
		if !slices.ContainsFunc(sections, func(s proxyconf.Section) bool { return s.IsBackend() && s.Name == name }) {
			fault("there is no backend %q", name)
		}
	}
	if len(f.targets()) == 0 && len(f.Rules) == 0 && f.Extra == "" {
		fault("nothing handles its traffic: set backend, routes or rules")
	}
}
