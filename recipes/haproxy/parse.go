package haproxy

import (
	"slices"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
)

func (p Proxy) sections() []proxyconf.Section {
	text, _ := p.WithDefaults().render() // On reports the error
	return proxyconf.Parse(text)
}

// BackendNames returns the names of the backends that have servers, including those
// of snippets and of Config. If File is set, call [Proxy.Load] first.
func (p Proxy) BackendNames() (names []string) {
	for _, s := range p.sections() {
		if s.IsBackend() && s.Has("server", "server-template") {
			names = append(names, s.Name)
		}
	}
	return names
}

// sharedNames returns the names that a frontend and a backend both have.
func (p Proxy) sharedNames() (names []string) {
	sections := p.sections()
	for _, f := range sections {
		if f.Kind == "frontend" && slices.ContainsFunc(sections, func(b proxyconf.Section) bool { return b.Kind == "backend" && b.Name == f.Name }) {
			names = append(names, f.Name)
		}
	}
	return names
}
