package haproxy

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
)

// Extra holds free text for the generated haproxy.cfg. It follows the generated
// settings of its section, so it can override them.
type Extra struct {
	Global    string // lines for the global section; default: none
	Defaults  string // lines for the defaults section; default: none
	Resolvers string // lines for the resolvers section; default: none
	Frontend  string // lines for the main frontend; default: none
	Backend   string // lines for the main backend, before its servers; default: none
	Stats     string // lines for the stats page; default: none
	Sections  string // whole sections, such as userlist, peers or cache; default: none
}

// Load returns a copy with the content of File in Config, or p if File is empty. A
// recipe must call it before it uses the proxy. It fails if the file is unreadable
// or empty, or if Config is set too.
func (p Proxy) Load(inv *inventory.Inventory) (Proxy, error) {
	if p.File == "" {
		return p, nil
	}
	if p.Config != "" {
		return p, errors.New("haproxy: set file or config, not both")
	}
	path := p.File
	if !filepath.IsAbs(path) {
		path = filepath.Join(inv.Dir(), path)
	}
	text, err := inv.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("haproxy: file: %w", err)
	}
	if len(text) == 0 {
		return p, fmt.Errorf("haproxy: file: %s is empty", path)
	}
	p.File, p.Config = "", string(input.Value(text))
	return p, nil
}

// custom returns Config with the runtime API socket that health checks need. That
// goes last, so that haproxy's messages have the original line numbers.
func (p Proxy) custom() string {
	text := strings.TrimSuffix(p.Config, "\n") + "\n"
	for _, s := range proxyconf.Parse(text) {
		for _, args := range s.Lines["stats"] {
			if len(args) > 1 && args[0] == "socket" && strings.HasSuffix(args[1], p.Socket) { // also below /var
				return text
			}
		}
	}
	return text + "\n# Added by hrun.\nglobal\n  stats socket " + p.Socket + " mode 660 level admin expose-fd listeners\n"
}

// extended reports whether anything is added to the main frontend and backend.
func (p Proxy) extended() bool {
	return len(p.Frontends) > 0 || len(p.Backends) > 0 || p.Extra != Extra{}
}

// checkCustom rejects parameters that would silently have no effect.
func (p Proxy) checkCustom(fault reporter) {
	switch {
	case p.File != "":
		fault("file %s has not been read: the recipe must call Proxy.Load", p.File)
	case p.Config != "":
		if p.extended() || p.Check != (Check{}) {
			fault("file and config replace the whole configuration, so they exclude frontends, backends, check and extra")
		}
		if len(p.ErrorFiles) > 0 || p.Stats.Metrics {
			fault("file and config replace the whole configuration, so they exclude error_files and stats.metrics")
		}
	case p.Stats.Metrics && p.NoStats:
		fault("stats.metrics needs the stats page, so set stats.password and leave out no_stats")
	case p.Stats.Metrics && p.Stats.Path == "/metrics":
		fault("the metrics are at /metrics, so the stats page needs another path")
	case len(p.Servers) == 0 && len(p.Frontends) == 0 && p.Extra.Sections == "":
		fault("there are no servers")
	case len(p.Servers) == 0 && (p.Check != Check{} || p.Extra.Frontend != "" || p.Extra.Backend != ""):
		fault("check, extra.frontend and extra.backend need servers; the entries of frontends and backends have their own")
	}
}
