package busybox

import (
	_ "embed"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// apiProgram is written in Python, which cloud-init brings to every lab machine.
//
//go:embed apiserver.py
var apiProgram string

const (
	apiProgramPath = "/usr/local/lib/api-server.py"
	apiSettings    = "/etc/api-server" // has one file for each server
)

// apiTemplate adds the address without a subnet, so that the bastion never uses it
// as a source. It stays when the server stops, and clients are then refused.
const apiTemplate = `# Written by hrun; changes are lost.
[Unit]
Description=Mock Kubernetes API server %i
Wants=network-online.target
After=network-online.target

[Service]
Type=notify
EnvironmentFile=` + apiSettings + `/%i
ExecStartPre=+ip address replace ${ADDRESS} dev ${NIC}
ExecStart=/usr/bin/python3 -I ` + apiProgramPath + ` %i ${ADDRESS}
DynamicUser=yes
RuntimeDirectory=api-server/%i
WorkingDirectory=/run/api-server/%i

[Install]
WantedBy=multi-user.target
`

// apiServers runs the mock API servers on a bastion.
func (p Parameters) apiServers(h *recipes.Host, made vm.Recipe) error {
	if p.APIServers == nil {
		return nil
	}
	links, err := p.links(h.Host, made)
	if err != nil {
		return err
	}
	names, settings := slices.Sorted(maps.Keys(p.APIServers)), map[string]string{}
	var restarts []*recipes.Handler
	for _, name := range names {
		address := p.APIServers[name]
		nic, found := nicFor(links, address)
		if !found {
			return fmt.Errorf("api_servers: the address %s of %s is not in a network of %s", address, name, h.Name)
		}
		settings[name] = fmt.Sprintf("ADDRESS=%s\nNIC=%s\n", address, nic)
		restarts = append(restarts, h.Handler("restart API server "+name, systemd.Restart(apiUnit(name))))
	}
	h.Do(packages.Set{Names: []string{"openssl", "python3"}}, staleServers{Dir: apiSettings, Keep: settings})
	h.DoThen(file.Content{Path: apiProgramPath, Body: apiProgram, Mode: 0o644, Owner: "root:root"}, restarts...)
	h.DoThen(systemd.UnitFile{Name: apiUnit(""), Body: apiTemplate}, restarts...)
	h.Do(file.Directory{Path: apiSettings, Mode: 0o755, Owner: "root:root"})
	for _, name := range names {
		h.Do(file.Content{Path: apiSettings + "/" + name, Body: settings[name], Mode: 0o644, Owner: "root:root"}, systemd.Running(apiUnit(name)))
	}
	return nil
}

func apiUnit(name string) string { return "api-server@" + name + ".service" }

// nicFor returns the interface whose subnet contains an address.
func nicFor(links []lab.Link, address netip.Addr) (nic string, found bool) {
	for _, k := range links {
		if k.Address.Contains(address) {
			return k.Network.NIC, true
		}
	}
	return "", false
}
