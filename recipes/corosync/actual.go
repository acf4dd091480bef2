package corosync

import (
	"encoding/hex"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// findLog sets $pid, and $log to "open", "closed" or nothing, given $corosync_log.
// On Debian, the unit has temporary directories of its own.
const findLog sh.Script = `read -r pid <` + pidPath + `
set +f
log=
for file in "/proc/$pid"/fd/*; do
	if [ "$file" -ef "$corosync_log" ] || [ "$file" -ef "/proc/$pid/root/$corosync_log" ]; then log=open; elif [ -e "$file" ]; then log=${log:-closed}; fi
done
`

// reopenLog fails unless corosync then has its log open. The first command opens one that was moved
// away. Any change of a logging key opens one that corosync has failed to open, without a reload on
// all nodes. Turning to_logfile off and on would leave it closed.
const reopenLog = `timeout 10 corosync-cfgtool -L || :
for value in on off; do timeout 10 corosync-cmapctl -s logging.fileline str $value || exit; done
` + findLog + `if [ "$log" = closed ]; then
	printf 'corosync cannot open its log %s, and may not start again: make it writable, or set another corosync.log_file\n' "$corosync_log" >&2
	exit 1
fi`

// checkLog follows a reload, which succeeds without the log. Only corosync can tell whether SELinux
// or the settings of its unit let it open the file.
const checkLog = `[ -e ` + pidPath + ` ] || exit 0
corosync_log=$(timeout 10 corosync-cmapctl -g ` + logSetting + `) || exit
corosync_log=${corosync_log#*' = '}
` + findLog + `[ "$log" = closed ] || exit 0
` + reopenLog

// printActual prints the lines for [actual.add] and [retained], given $corosync_log and $corosync_keys.
// It leaves out volatile state, such as whether there is quorum.
const printActual = findLog + `echo "actual log $log"
{
	printf '%s\n' "$corosync_keys"
	QUOTING_STYLE=literal ls -ln "/proc/$pid/fd/"
	` + askCounters + `
	exec timeout 10 corosync-quorumtool -s -i
} | awk -v net="/proc/$pid/net/" '
function sockets(table) {
	while ((getline <table) > 0) {
		if (("socket:[" $10 "]") in own) { if ($3 ~ /:0000$/) print "actual udp", $2 }
		else if (substr($2, length($2) - 3) in ports) print "actual foreign", $2
	}
}
$1 ~ /mcastport$/ { ports[sprintf("%04X", $NF)] = 1 }
$NF ~ /^socket:/ { own[$NF] = 1 }
/^Node ID:/ { id = $3 }
$1 == "Flags:" { gsub(/Flags:|Quorate|Qdevice/, ""); $1 = $1; print "actual node", id, $0 }
END { sockets(net "udp"); sockets(net "udp6") }` + retainedRules + `'`

// actual is what corosync really uses of the settings that a reload copies into cmap without
// applying them; see exec/cfg.c and votequorum_readconfig. Of the others that hrun writes, a reload
// applies the timeouts, the encryption, the votes, and added or removed nodes. It rejects another
// address, and leaves the old name, transport and provider in cmap. Package qdevice checks the device.
type actual struct {
	reloaded  bool     // otherwise cmap is right, and the rest is empty
	id        string   // of this node; empty if votequorum does not answer
	flags     []string // of votequorum
	sockets   []string // unconnected ones, as in /proc/net/udp
	foreign   []string // those of other programs that have the port of a link
	logClosed bool
}

func (a *actual) add(line string) {
	a.reloaded = true
	switch f := strings.Fields(line); {
	case len(f) < 2:
	case f[0] == "log":
		a.logClosed = f[1] == "closed"
	case f[0] == "node":
		a.id, a.flags = f[1], f[2:]
	case f[0] == "foreign":
		a.foreign = append(a.foreign, f[1])
	case f[0] == "udp":
		a.sockets = append(a.sockets, f[1])
	}
}

const (
	logSetting  = "logging.logfile"
	portSetting = "totem.interface.mcastport"
)

// correct replaces the values of cmap that are not in use, and names those that it cannot check.
// It leaves a daemon that has just started alone, so a restart never leads to another.
func (a actual) correct(shown configuration) (unknown string) {
	if !a.reloaded {
		return ""
	}
	if a.id == "" {
		return "its ports and wait_for_all, because corosync-quorumtool does not answer"
	}
	a.correctQuorum(shown.settings)
	if shown.node(a.id) == nil {
		shown.settings["totem.nodeid"] = a.id
		return ""
	}
	return a.correctPorts(shown)
}

// correctQuorum includes settings that hrun never writes, since a reload also hides their removal.
func (a actual) correctQuorum(settings map[string]string) {
	value := func(flag string) string {
		if slices.Contains(a.flags, flag) {
			return "1"
		}
		return "0"
	}
	for name, s := range map[string]struct{ flag, unset string }{
		"quorum.wait_for_all":      {"WaitForAll", value("2Node")},
		"quorum.last_man_standing": {"LastManStanding", "0"},
		"quorum.auto_tie_breaker":  {"AutoTieBreaker", "0"},
		"quorum.allow_downscale":   {"AllowDownscale", "0"},
	} {
		if settings[name] != "" || value(s.flag) != s.unset {
			settings[name] = value(s.flag)
		}
	}
}

func (a actual) correctPorts(shown configuration) (unknown string) {
	links, ports := strings.Fields(shown.settings["totem.interface.linknumber"]), strings.Fields(shown.settings[portSetting])
	if len(shown.nodes) == 1 || len(ports) == 0 { // knet opens a socket only for a peer
		return ""
	}
	used := slices.Clone(ports)
	for i, port := range ports {
		address, err := netip.ParseAddr(shown.node(a.id)["ring"+links[i]+"_addr"])
		bound := portsOf(address, a.sockets)
		switch {
		case err != nil || len(a.sockets) == 0:
			unknown = "its ports, because no UDP socket of a link was found"
		case len(bound) == 0:
			used[i] = "none"
		case !slices.Contains(bound, port):
			used[i] = bound[0]
		case slices.ContainsFunc(bound, func(p string) bool { return !slices.Contains(ports, p) }):
			used[i] = strings.Join(bound, ",") // a peer keeps the port with which a reload has added it
		}
	}
	shown.settings[portSetting] = strings.Join(used, " ")
	return unknown
}

// takenPort returns the address and port of a link if another program holds them in place of corosync.
func (a actual) takenPort(want configuration) string {
	ports := strings.Fields(want.settings[portSetting])
	for link, port := range ports {
		address, err := netip.ParseAddr(want.node(a.id)["ring"+strconv.Itoa(link)+"_addr"])
		if err != nil || slices.Contains(portsOf(address, a.sockets), port) {
			continue
		}
		for _, bound := range []netip.Addr{address, netip.IPv4Unspecified(), netip.IPv6Unspecified()} {
			if slices.Contains(portsOf(bound, a.foreign), port) {
				return "UDP port " + port + " of " + address.String()
			}
		}
	}
	return ""
}

// portsOf returns those of an address. The kernel prints each of its words in the host's byte order.
func portsOf(address netip.Addr, sockets []string) (ports []string) {
	big, little := address.AsSlice(), address.AsSlice()
	for word := range slices.Chunk(little, 4) {
		slices.Reverse(word)
	}
	for _, raw := range [][]byte{little, big} {
		for _, socket := range sockets {
			digits, found := strings.CutPrefix(strings.ToLower(socket), hex.EncodeToString(raw)+":")
			port, err := strconv.ParseUint(digits, 16, 16)
			if found && err == nil {
				ports = append(ports, strconv.FormatUint(port, 10))
			}
		}
		if len(ports) > 0 {
			break
		}
	}
	return ports
}
