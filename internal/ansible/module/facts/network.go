package facts

import (
	"cmp"
	"maps"
	"net"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const devicesDir = "/sys/class/net/"

const interfaceFiles = `address mtu type flags operstate speed bridge/bridge_id bridge/stp_state bonding/slaves bonding/mode
bonding/miimon bonding/lacp_rate bonding/primary bonding/all_slaves_active bonding_slave/perm_hwaddr`

// networkSubset takes the routes to the addresses that Ansible asks about for the default ones.
// "ip route get" only consults the kernel's tables, and sends nothing.
func networkSubset() subset {
	s := subset{
		names: "network interfaces default_ipv4 default_ipv6 all_ipv4_addresses all_ipv6_addresses",
		needs: "platform distribution", parse: network, programs: "ip",
		paths: devicesDir + "*/brif/*", links: devicesDir + "*/device " + devicesDir + "*/device/driver/module",
		script: `if has ip; then
	section addresses; ip -o address show
	section route4; ip -4 route get 8.8.8.8
	section route6; ip -6 route get 2404:6800:400a:800::1012
	section local4; ip -4 route show table local
	section local6; ip -6 route show table local
	has ethtool && for p in ` + devicesDir + `*/mtu; do
		p=${p%/mtu}; p=${p##*/}
		section "features $p"; ethtool -k "$p"
		section "timestamping $p"; ethtool -T "$p"
	done
fi
`}
	for _, file := range strings.Fields(interfaceFiles) {
		s.files += " " + devicesDir + "*/" + file
	}
	return s
}

// address is an IP address of an interface.
type address struct {
	netip.Prefix
	device, label    string
	broadcast, scope string
	secondary        bool
}

func (a address) facts() object {
	all := object{"address": a.Addr().String(), "prefix": strconv.Itoa(a.Bits())}
	if a.Addr().Is6() {
		all["scope"] = a.scope
	} else {
		all["broadcast"], all["netmask"], all["network"] = a.broadcast, net.IP(net.CIDRMask(a.Bits(), 32)).String(), a.Masked().Addr().String()
	}
	return all
}

// network gives no facts without ip(8), as Ansible does. Roles take that for a sign of a container.
func network(r *report, facts object) {
	if !r.has("ip") {
		return
	}
	all, addresses := interfaces(r), addressesOf(r)
	add := func(name, key string, a address) {
		list, _ := all[name][key].([]object)
		all[name][key] = append(list, a.facts())
	}
	var v4, v6 []string
	for _, a := range addresses {
		if !a.Addr().IsLoopback() {
			list := either(a.Addr().Is4(), &v4, &v6)
			*list = append(*list, a.Addr().String())
		}
		for _, name := range []string{a.device, a.label} {
			if all[name] == nil {
				all[name] = object{}
			}
		}
		switch {
		case a.Addr().Is6():
			add(a.device, "ipv6", a)
		case !a.secondary && (a.label != a.device || all[a.label]["ipv4"] == nil):
			all[a.label]["ipv4"] = a.facts()
		default:
			add(a.label, "ipv4_secondaries", a)
			if a.label != a.device {
				add(a.device, "ipv4_secondaries", a)
			}
		}
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		key := strings.ReplaceAll(name, ":", "_")
		if _, taken := facts[key]; !taken { // an interface may have any name
			facts[key] = all[name]
		}
		names = append(names, key)
	}
	facts["interfaces"], facts["all_ipv4_addresses"], facts["all_ipv6_addresses"] = names, v4, v6
	facts["default_ipv4"], facts["default_ipv6"] = outgoing(r.get("route4"), addresses, all), outgoing(r.get("route6"), addresses, all)
	facts["locally_reachable_ips"] = object{"ipv4": localRoutes(r.get("local4")), "ipv6": localRoutes(r.get("local6"))}
}

func localRoutes(table string) (all []string) {
	for _, line := range lines(table) {
		if to := field(line, 1); field(line, 0) == "local" && !slices.Contains(all, to) {
			all = append(all, to)
		}
	}
	return all
}

func interfaces(r *report) map[string]object {
	all := map[string]object{}
	kinds := map[string]string{"1": "ether", "32": "infiniband", "512": "ppp", "772": "loopback", "65534": "tunnel"}
	for _, file := range r.order {
		dir, ok := strings.CutSuffix(file, "mtu")
		if !ok || !strings.HasPrefix(dir, devicesDir) {
			continue
		}
		name := path.Base(dir)
		flags, _ := strconv.ParseUint(r.get(dir+"flags"), 0, 32)
		d := object{
			"device": name, "mtu": number(r.get(file)), "active": r.get(dir+"operstate") != "down", "promisc": flags&0x100 != 0,
			"type": cmp.Or(kinds[r.get(dir+"type")], "unknown"),
		}
		if mac := r.get(dir + "address"); mac != "" && mac != "00:00:00:00:00:00" {
			d["macaddress"] = mac
		}
		if mac := r.get(dir + "bonding_slave/perm_hwaddr"); mac != "" {
			d["perm_macaddress"] = mac
		}
		if speed := r.get(dir + "speed"); speed != "" {
			d["speed"] = number(speed)
		}
		for key, link := range map[string]string{"pciid": "device", "module": "device/driver/module"} {
			if target := r.links[dir+link]; target != "" {
				d[key] = path.Base(target)
			}
		}
		if id := r.get(dir + "bridge/bridge_id"); id != "" {
			d["type"], d["id"], d["stp"], d["interfaces"] = "bridge", id, r.get(dir+"bridge/stp_state") == "1", []string{}
		}
		if mode := r.get(dir + "bonding/mode"); mode != "" {
			d["type"], d["mode"], d["slaves"] = "bonding", field(mode, 0), strings.Fields(r.get(dir+"bonding/slaves"))
			d["miimon"], d["lacp_rate"] = r.get(dir+"bonding/miimon"), field(r.get(dir+"bonding/lacp_rate"), 0)
		}
		if primary := r.get(dir + "bonding/primary"); primary != "" {
			d["primary"], d["all_slaves_active"] = primary, r.get(dir+"bonding/all_slaves_active") == "1"
		}
		offloads(r.get("features "+name), r.get("timestamping "+name), d)
		all[name] = d
	}
	for _, p := range slices.Sorted(maps.Keys(r.paths)) {
		dir, port, _ := strings.Cut(p, "/brif/")
		if ports, ok := all[path.Base(dir)]["interfaces"].([]string); ok && port != "" {
			all[path.Base(dir)]["interfaces"] = append(ports, port)
		}
	}
	return all
}

var (
	timestampKinds   = lazyregexp.New(`SOF_TIMESTAMPING_(\w+)`)
	timestampFilters = lazyregexp.New(`HWTSTAMP_FILTER_(\w+)`)
	hardwareClock    = lazyregexp.New(`PTP Hardware Clock: (\d+)`)
)

// offloads adds what ethtool has printed about a device.
func offloads(features, timestamping string, device object) {
	if features != "" {
		all := object{}
		for name, state := range settings(features, ": ") {
			all[strings.ReplaceAll(name, "-", "_")] = state
		}
		device["features"] = all
	}
	if timestamping == "" {
		return
	}
	names := func(matches [][]string) (all []string) {
		for _, m := range matches {
			all = append(all, strings.ToLower(m[1]))
		}
		return all
	}
	device["timestamping"] = names(timestampKinds().FindAllStringSubmatch(timestamping, -1))
	device["hw_timestamp_filters"] = names(timestampFilters().FindAllStringSubmatch(timestamping, -1))
	if m := hardwareClock().FindStringSubmatch(timestamping); m != nil {
		device["phc_index"] = number(m[1])
	}
}

// after returns the word that follows another one in the first line of a text, or "".
func after(text, word string) string {
	line, _, _ := strings.Cut(text, "\n")
	if at := slices.Index(strings.Fields(line), word); at >= 0 {
		return field(line, at+1)
	}
	return ""
}

func addressesOf(r *report) (all []address) {
	for _, line := range lines(r.get("addresses")) {
		line, _, _ = strings.Cut(line, `\`)
		w := strings.Fields(line)
		if len(w) < 6 {
			continue
		}
		if !strings.Contains(w[3], "/") { // it has a peer
			_, bits, _ := strings.Cut(w[5], "/")
			w[3] += "/" + either(w[2] == "inet", "32", cmp.Or(bits, "128"))
		}
		if p, err := netip.ParsePrefix(w[3]); err == nil {
			all = append(all, address{
				Prefix: p, device: w[1], label: either(p.Addr().Is4(), w[len(w)-1], w[1]), scope: after(line, "scope"),
				broadcast: either(w[4] == "brd", w[5], ""), // Ansible misses one that follows a metric
				secondary: slices.Contains(w[4:len(w)-1], "secondary"),
			})
		}
	}
	return all
}

// outgoing describes a route from "ip route get", and the address that it uses.
func outgoing(route string, addresses []address, devices map[string]object) object {
	all := object{}
	if _, err := netip.ParseAddr(field(route, 0)); err != nil { // such as "unreachable"
		return all
	}
	for key, word := range map[string]string{"interface": "dev", "address": "src", "gateway": "via"} {
		if v := after(route, word); v != "" && (word != "via" || v != field(route, 0)) {
			all[key] = v
		}
	}
	for _, a := range addresses {
		if a.Addr().String() != all["address"] {
			continue
		}
		device := devices[a.device]
		maps.Copy(all, a.facts())
		all["macaddress"], all["mtu"], all["type"] = device["macaddress"], device["mtu"], device["type"]
		if all["macaddress"] == nil {
			all["macaddress"] = either(all["type"] == "loopback", "00:00:00:00:00:00", "")
		}
		if a.Addr().Is4() {
			all["alias"] = a.label
		}
	}
	return all
}
