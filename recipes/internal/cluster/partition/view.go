package partition

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const showAddresses sh.Script = "ip -o address show"

// source prints a node's view, or only its addresses if corosync does not run there.
// corosync-quorumtool exits 2 without quorum, and 1 without corosync. Nodes that have
// not loaded their key may each run with another. A pending restart tells that even where
// corosync's key cannot be read.
const source sh.Script = `command -v corosync-quorumtool >/dev/null || exit 0
` + showAddresses + ` || exit
timeout 10 corosync-quorumtool -s
case $? in 0|2) ;; 1) exit 0 ;; 124) echo 'corosync hangs'; exit 0 ;; *) exit 1 ;; esac
timeout 10 corosync-cmapctl totem. nodelist.node. || exit
key=/etc/corosync/authkey
if [ -e $key ]; then echo "key $(sha256sum <$key)"; fi
set -- "$hrun_state"/owed/*corosync*
if [ -e "$1" ] && [ $key -nt /run/corosync.pid ]; then echo 'key pending'; fi
` + loaded.CorosyncKey + `corosync_compare_key $key /run/corosync.pid
[ -z "$corosync_key_state" ] || echo "$corosync_key_state"
if ` + pacemaker.Passive + `; then echo 'pacemaker passive'; fi`

// view is the cluster as one node sees it.
type view struct {
	host    string
	members []string // the nodes of its partition; none if corosync does not run
	flags   []string // of votequorum, such as Quorate
	hangs   bool     // corosync does not answer
	passive bool     // see [pacemaker.Passive]

	listed   []string     // the names in the running node list
	links    []netip.Addr // the addresses in that list, unless they are host names
	settings string       // what nodes must agree on to communicate

	addresses []netip.Addr // of the host's interfaces
}

// parse reads the output of source.
func parse(host, text string) view {
	v := view{host: host}
	for line := range strings.Lines(text) {
		switch f := strings.Fields(strings.Replace(line, "(local)", "", 1)); {
		case len(f) < 2:
		case f[0] == "Flags:":
			v.flags = f[1:]
		case f[0] == "corosync":
			v.hangs = true
		case f[0] == "pacemaker":
			v.passive = true
		case line == loaded.KeyNotLoaded+"\n":
			v.settings += "the key of " + host + "\n"
		case f[0] == "key":
			v.settings += line
		case len(f) > 3 && f[2] == "=":
			v.set(f[0], f[3])
		case len(f) > 3 && strings.HasPrefix(f[2], "inet"):
			if p, err := netip.ParsePrefix(f[3]); err == nil {
				v.addresses = append(v.addresses, p.Addr())
			}
		case strings.Trim(f[0], "0123456789") == "" && f[0] != "0": // id 0 is the quorum device
			v.members = append(v.members, f[len(f)-1])
		}
	}
	return v
}

// set records a key of corosync's running configuration.
func (v *view) set(key, value string) {
	switch name := key[strings.LastIndexByte(key, '.')+1:]; {
	case name == "name":
		v.listed = append(v.listed, value)
	case strings.HasSuffix(name, "_addr"):
		if a, err := netip.ParseAddr(value); err == nil {
			v.links = append(v.links, a)
		}
	case !slices.Contains([]string{"nodeid", "cluster_name", "crypto_cipher", "crypto_hash", "keyfile", "transport", "knet_transport", "mcastport"}, name):
		return
	}
	v.settings += key + "=" + value + "\n"
}

func (v view) has(flag string) bool { return slices.Contains(v.flags, flag) }

// apart reports whether two nodes are in different partitions.
func (v view) apart(other view) bool { return !slices.Equal(v.members, other.members) }
