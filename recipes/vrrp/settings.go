package vrrp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const configPath = "/etc/keepalived/keepalived.conf"

// standing is what a node contributes to the virtual router.
type standing struct {
	configured, runs bool
	pending          bool     // a reload, so keepalived may run with older settings
	members          []string // see [roster]

	// shared holds the settings on which the routers must agree, or else they ignore each
	// other, and all take the VIPs. The keys are those of settingNames.
	shared  map[string]string
	running map[string]string // the same in the daemon, if it tells and no reload is pending
	unicast []string          // the addresses of all routers, sorted
	vips    []string          // all of them, without prefix lengths
}

// settingNames lists the shared settings as messages name them.
var settingNames = []string{"password", "router id", "advertisement interval", "main VIP", "interface", "unicast setting", "members"}

// reloadMarked is the condition that a reload is pending.
func reloadMarked() sh.Script {
	return `[ -e "$hrun_state"/owed/` + sh.Word(program.Marker{Name: keepalived.Reload}.File()) + ` ]`
}

// configSource prints the file and the running configuration for parseStanding. It leaves out an interface that
// no longer exists, so that a node can follow a renamed one automatically.
func configSource() sh.Script {
	return loaded.Keepalived + `vrrp_settings() {
	while read -r word rest; do
		[ "$word" = interface ] && ! [ -e "/sys/class/net/$rest" ] || printf '%s %s %s\n' "$1" "$word" "$rest"
	done <"$2"
}
echo configured
vrrp_settings '>' ` + configPath + `
if ! ` + reloadMarked() + ` && keepalived_copy; then vrrp_settings running "$keepalived_copy"; fi`
}

// standingSource prints the input of parseStanding.
func standingSource() sh.Script {
	return `if [ -r ` + configPath + ` ]; then
	` + configSource() + `
	if systemctl is-active --quiet keepalived; then echo runs; fi
	if ` + reloadMarked() + `; then echo pending; fi
fi
` + roster{}.Probe()
}

func parseStanding(printed string) standing {
	var config []string
	for line := range strings.Lines(printed) {
		if text, ok := strings.CutPrefix(line, "> "); ok {
			config = append(config, text)
		}
	}
	s := parseConfig(strings.Join(config, ""))
	if running := prefixed("running ", printed); len(running) > 0 {
		s.running = parseConfig(strings.Join(running, "\n")).shared
	}
	lines := strings.Split(printed, "\n")
	s.configured, s.runs, s.pending = slices.Contains(lines, "configured"), slices.Contains(lines, "runs"), slices.Contains(lines, "pending")
	s.members = prefixed("member ", printed)
	return s
}

// parseConfig reads the shared settings of a keepalived.conf with one instance.
func parseConfig(text string) standing {
	s := standing{shared: map[string]string{"password": "", "unicast setting": "off"}}
	keywords := map[string]string{"auth_pass": "password", "virtual_router_id": "router id", "advert_int": "advertisement interval", "interface": "interface"}
	block := ""
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		switch {
		case len(f) == 0 || strings.ContainsAny(f[0][:1], "#!"):
		case f[0] == "}" || f[len(f)-1] == "{":
			block = f[0]
		case block == "virtual_ipaddress", block == "virtual_ipaddress_excluded":
			address, _, _ := strings.Cut(f[0], "/")
			s.vips = append(s.vips, address)
			if block == "virtual_ipaddress" {
				s.shared["main VIP"] += address + " "
			}
		case block == "unicast_peer":
			s.shared["unicast setting"], s.unicast = "on", append(s.unicast, f[0])
		case len(f) > 1 && f[0] == "unicast_src_ip":
			s.unicast = append(s.unicast, f[1])
		case len(f) > 1 && keywords[f[0]] != "":
			s.shared[keywords[f[0]]] = f[1]
		}
	}
	slices.Sort(s.unicast)
	if len(s.unicast) > 0 {
		s.shared["members"] = strings.Join(s.unicast, " ")
	}
	return s
}

// secrets returns the passwords, which may be earlier ones that the run does not know.
func (s standing) secrets() (all []sh.Secret) {
	for _, password := range []string{s.shared["password"], s.running["password"]} {
		if password != "" {
			all = append(all, sh.NewSecret(password))
		}
	}
	return all
}

// differences returns the names of the shared settings that both have, with
// different values. Those that s runs with count too.
func (s standing) differences(other standing) []string {
	return slices.DeleteFunc(slices.Clone(settingNames), func(name string) bool {
		differs := func(settings map[string]string) bool {
			a, here := settings[name]
			b, there := other.shared[name]
			return here && there && a != b
		}
		return !s.configured || !differs(s.shared) && !differs(s.running)
	})
}
