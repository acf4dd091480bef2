package services

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// port is a TCP port as a host sees it.
type port struct {
	host    string
	number  int
	timeout int // seconds for connecting
}

func (p port) String() string { return p.host + ":" + strconv.Itoa(p.number) }

// look succeeds if the port is open, or closed. Without a program that can connect, the
// kernel's table still tells for the host's own ports.
func (p port) look(closed bool) sh.Script {
	otherwise := sh.Script("echo 'wait_for needs bash or nc to connect to a port'; exit 127")
	if ip, err := netip.ParseAddr(p.host); p.host == "localhost" || err == nil && (ip.IsLoopback() || ip.IsUnspecified()) {
		otherwise = condition.Listening{Port: uint16(p.number), Not: closed}.Look()
	}
	return "if ! command -v bash >/dev/null && ! command -v nc >/dev/null; then\n" + otherwise + "\nfi\n" +
		condition.Port{Host: p.host, Number: uint16(p.number), Not: closed, Within: seconds(p.timeout)}.Look()
}

// read prints what the server sends. A server rarely closes the connection, so unless it is
// patient it only takes the first packet, which usually has the whole greeting.
func (p port) read(patient bool, _ int) sh.Script {
	timeout, number, take := strconv.Itoa(p.timeout), strconv.Itoa(p.number), "dd bs=65536 count=1"
	if patient {
		take = "dd bs=65536 count=200"
	}
	return module.Needs("timeout", "dd") + `command -v bash >/dev/null || { ` + module.Needs("nc") + `}
exec 2>/dev/null
if command -v bash >/dev/null; then ` +
		sh.Cmd("timeout", timeout, "bash", "-c", "exec "+take+` <"/dev/tcp/$1/$2"`, "bash", p.host, number) + `
else ` + sh.Cmd("timeout", timeout, "nc", p.host, number) + `
fi
case $? in 0 | 124 | 143) ;; *) exit 1 ;; esac`
}

// drained succeeds if the kernel's tables have no active connection to the port.
func (p port) drained(c *module.Call) sh.Script {
	all := strings.Fields("ESTABLISHED SYN_SENT SYN_RECV FIN_WAIT1 FIN_WAIT2 TIME_WAIT") // in the kernel's order
	active := all
	if c.Has("active_connection_states") {
		active = c.Strings("active_connection_states")
	}
	var states string
	for _, name := range active {
		i := slices.Index(all, name)
		if i < 0 {
			c.Invalid("active_connection_states: %s is not a TCP state", name)
		}
		states += fmt.Sprintf(" %02X", i+1)
	}
	here, ignored := addresses([]string{p.host}), addresses(c.Strings("exclude_hosts"))
	return module.Needs("awk") + module.If(strings.Contains(string(here+ignored), "getent"), module.Needs("getent")) + `set -- /proc/net/tcp
[ ! -e /proc/net/tcp6 ] || set -- "$@" /proc/net/tcp6
awk -v here=` + here + ` -v ignored=` + ignored +
		" " + sh.Cmd("-v", "states="+states, "-v", fmt.Sprintf("port=%04X", p.number)) + ` '
function digit(s, i) { return index("0123456789ABCDEF", substr(s, i, 1)) - 1 }
function octet(s, i) { return digit(s, i) * 16 + digit(s, i + 1) }
function among(list, s) {
	sub(/:.*/, "", s); sub(/^0000000000000000FFFF0000/, "", s)
	if (length(s) == 8) s = octet(s, 7) "." octet(s, 5) "." octet(s, 3) "." octet(s, 1)
	return index(list, " " s " ")
}
$2 ~ ":" port "$" && index(states, " " $4) && (here ~ / (0\.0\.0\.0|0+) / || among(here, $2)) && !among(ignored, $3) { n++ }
END { if (n) { print n " active connections"; exit 1 } }' "$@"`
}

// addresses returns a shell word with the addresses of hosts between spaces: IPv4 as usual,
// and IPv6 as in the tables of a little-endian kernel.
func addresses(hosts []string) sh.Script {
	word := `" `
	for _, host := range hosts {
		switch ip, err := netip.ParseAddr(host); {
		case err != nil:
			word += "$(" + string(sh.Cmd("getent", "ahostsv4", host)) + ` | awk '{ printf "%s ", $1 }')`
		case ip.Unmap().Is4():
			word += ip.Unmap().String()
		default:
			for part := range slices.Chunk(ip.AsSlice(), 4) {
				word += fmt.Sprintf("%08X", binary.LittleEndian.Uint32(part))
			}
		}
		word += " "
	}
	return sh.Script(word + `"`)
}
