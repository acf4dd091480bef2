package haproxy

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/files"
)

// Text returns haproxy.cfg as the role writes it, or what is wrong with the fields.
// The text holds the password of the stats page in clear.
func (p Proxy) Text() (string, error) {
	p = p.WithDefaults()
	if err := p.check(); err != nil {
		return "", err
	}
	return p.render()
}

// values is the template's data.
type values struct {
	Proxy
	ClientTimeout, ServerTimeout, ConnectTimeout, SocketTimeout string
	Retry, HoldValid, HoldFailed                                string
	Global, Defaults, Resolvers                                 directives   // the last lines of these sections
	Sections                                                    []string     // frontends and backends
	Stats                                                       *statsValues // nil without statistics
}

type statsValues struct {
	Stats
	Credential, QuotedPassword string
	Extra                      directives
}

func (p Proxy) render() (string, error) {
	if p.Config != "" {
		return p.custom(), nil
	}
	v := values{
		Proxy:          p,
		ClientTimeout:  duration(p.ClientTimeout),
		ServerTimeout:  duration(p.ServerTimeout),
		ConnectTimeout: duration(p.ConnectTimeout),
		SocketTimeout:  duration(p.SocketTimeout),
		Retry:          duration(p.Resolver.Retry),
		HoldValid:      duration(p.Resolver.HoldValid),
		HoldFailed:     duration(p.Resolver.HoldFailed),
		Resolvers:      snippet(p.Extra.Resolvers),
	}
	v.Global.duration("hard-stop-after", cmp.Or(p.HardStopAfter, p.longestIdle()))
	v.Global.addIf(p.keepsState(), "server-state-file", statePath)
	v.Defaults.addIf(p.keepsState(), "load-server-state-from-file global")
	v.Global = append(v.Global, snippet(p.Extra.Global)...)
	if p.TunnelTimeout >= 0 {
		v.Defaults.duration("timeout tunnel", cmp.Or(p.TunnelTimeout, p.longestIdle()))
		// Otherwise a half-closed connection would linger for as long as a tunnel.
		v.Defaults.duration("timeout client-fin", p.ClientTimeout)
		v.Defaults.duration("timeout server-fin", p.ServerTimeout)
	}
	// Without the 1, only the last retry goes to another server.
	v.Defaults.addIf(!p.NoRedispatch, "option redispatch 1")
	for _, code := range slices.Sorted(maps.Keys(p.ErrorFiles)) {
		v.Defaults.add("errorfile", code, filePath(p.ErrorFiles[code]))
	}
	v.Defaults = append(v.Defaults, snippet(p.Extra.Defaults)...)
	for _, f := range p.frontends() {
		v.Sections = append(v.Sections, f.section().block())
	}
	for _, b := range p.backends() {
		v.Sections = append(v.Sections, b.section(p).block())
	}
	if !p.NoStats {
		v.Stats = &statsValues{Stats: p.Stats, Credential: quote(p.Stats.User + ":" + p.Stats.Password.Reveal()), Extra: snippet(p.Extra.Stats)}
		v.Stats.QuotedPassword = quote(p.Stats.Password.Reveal())
	}
	v.Extra.Sections = strings.TrimSpace(p.Extra.Sections)
	return files.Render("haproxy.cfg", v)
}
