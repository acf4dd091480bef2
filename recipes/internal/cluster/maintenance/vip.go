package maintenance

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// VIP finds out where a cluster's main VIP is. It trusts neither pacemaker, which does
// not monitor in maintenance mode, nor the inventory, whose address may have changed.
type VIP struct {
	Resource string   // its id
	Ports    []uint16 // some on which the proxy listens there
}

// Functions returns the script that defines these:
//
//	locate  sets $vip and $nic from the resource, and fails if there is none
//	held    succeeds if this node has the VIP
//	linked  succeeds if its interface is up and has a carrier
//	taken   succeeds if another machine that is alive has it
//	vacant  succeeds if none does
//
// If the node has no link, neither of the last two succeeds. A machine that hangs still
// answers ARP, so it counts as dead if the proxy's ports are closed and sshd says
// nothing, or if both accept connections and stay silent. A filtered proxy proves nothing. The flag "use" needs iproute2 5.16; before that, a
// datagram makes the kernel ask.
func (v VIP) Functions() sh.Script {
	var ports string
	for _, p := range v.Ports {
		ports += fmt.Sprint(" ", p)
	}
	return "resource=" + sh.Word(v.Resource) + " ports=" + sh.Word(ports) + `
parameter() {
	timeout 20 crm_resource --resource "$resource" --get-parameter "$1" 2>/dev/null ||
		CIB_file=` + CIB + ` timeout 20 crm_resource --resource "$resource" --get-parameter "$1" 2>/dev/null
}
locate() { vip=$(parameter ip) && nic=$(parameter nic) && [ -n "$vip" ] && [ -n "$nic" ]; }
held() { [ -n "$(ip -o address show to "$vip")" ]; }
linked() { case $(ip -o link show dev "$nic" 2>/dev/null) in *LOWER_UP*) ;; *) false ;; esac; }
knock() {
	case $(LC_ALL=C timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/$1" || exit
		printf "HEAD / HTTP/1.0\r\n\r\n" >&3; read -r -t 5 -n 1 <&3
		if [ $? -gt 128 ]; then echo silent; else echo alive; fi' "$vip" "$1" 2>&1) in
	*refused*) echo closed ;;
	*silent*) echo silent ;;
	*alive*|*reset*) echo alive ;;
	esac
}
holder() {
	linked || return
	ip neigh flush to "$vip" dev "$nic"
	ip neigh replace "$vip" dev "$nic" nud none use 2>/dev/null || bash -c 'echo >"/dev/udp/$0/9"' "$vip" 2>/dev/null
	asked=0
	until case $(ip neigh show to "$vip" dev "$nic") in *REACHABLE*) ;; *FAILED*) echo none; return ;; *) false ;; esac; do
		[ $((asked += 1)) -le 50 ] && sleep 0.2 || return
	done
	case $(for port in $ports; do knock "$port" & done; wait) in
	*alive*|'') echo alive ;;
	*silent*) if [ "$(knock 22)" = silent ]; then echo none; else echo alive; fi ;;
	*) if [ "$(knock 22)" = alive ]; then echo alive; else echo none; fi ;;
	esac
}
taken() { [ "$(holder)" = alive ]; }
vacant() { [ "$(holder)" = none ]; }
`
}
