package pacemaker

import (
	"strconv"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// assess returns the script that evaluates a crmmon.Snapshot. It sets $verdict, and $retry
// to the resources whose history has to be cleared.
func (s Serving) assess() sh.Script {
	script := "node=" + sh.Word(s.Node) + "\n" + assessment
	for _, r := range s.Resources {
		script += sh.Cmd("examine", r.ID) + "\n"
		switch {
		case r.Optional:
		case r.NIC != "":
			script += link.IsDown(r.NIC) + " || require\n"
		default:
			script += "require\n"
		}
		if r.Address.IsValid() {
			script += sh.Cmd("address", r.Address.String(), strconv.Itoa(r.Bits), r.NIC) + "\n"
		}
		if r.Process != "" {
			script += sh.Cmd("process", r.Process) + "\n"
		}
	}
	return script + "conclude\n"
}

// assessment defines the functions of assess, with builtins only. The OCF statuses
// 2 to 6 ban a resource from a node, whatever its fail count. The agent does not see an
// address with another prefix length or interface, so no retry removes such a stray one.
const assessment sh.Script = `has() { case $line in *" $1=\"$2\""*) ;; *) return 1 ;; esac; }
get() { case $line in *" $1=\""*) got=${line#*" $1=\""}; got=${got%%\"*} ;; *) got= ;; esac; }
retry= wrong= refused= waiting= stray=
again() {
	if [ $managed = no ]; then refused="$1, and pacemaker may not repair it (maintenance mode or is-managed=false)"; return; fi
	case "$retry " in *" $id "*) ;; *) retry="$retry $id" wrong="${wrong:+$wrong; }$1" ;; esac
}
examine() {
	id=$1 role= managed=yes stopped= here=no failed=no banned=no evicted=no joined=no dc=no quorum= section= local_history=no
	set -f; IFS='<'
	for line in $status; do
		case $section:$line in
		:'current_dc '*) ! has present true || dc=yes; has with_quorum true || quorum=', and there is no quorum' ;;
		:'cluster_options '*) ! has stop-all-resources true || stopped='crm_attribute --name stop-all-resources --delete' ;;
		:"node name=\"$node\" "*' online="true"'*) has pending true || joined=yes; ! has standby_onfail true || evicted=yes ;;
		:"resource id=\"$id\" "*)
			get role; role=$got
			! has failed true || role=failed
			get nodes_running_on; [ "${got:-0}" -le 1 ] || role=duplicated
			has managed true || has blocked true || managed=no
			! has target_role Stopped || stopped="crm_resource --resource $id --meta --delete-parameter target-role"
			has nodes_running_on 0 || section=resource
			;;
		resource:"node name=\"$node\" "*) here=yes ;;
		resource:'/resource>'*|history:'/node_history>'*) section= ;;
		:'node_history>'*) section=history ;;
		history:'node '*) local_history=no; ! has name "$node" || local_history=yes ;;
		history:'resource_history '*)
			ours=no
			[ $local_history = yes ] && has id "$id" || continue
			ours=yes
			get migration-threshold; limit=$got
			get fail-count
			case $got in
			''|0) ;;
			INFINITY) banned=yes ;;
			*) failed=yes; [ "${limit:-0}" -eq 0 ] || [ "$got" -lt "$limit" ] || banned=yes ;;
			esac
			;;
		history:'operation_history '*' rc="'[2-6]'"'*) [ $ours = no ] || banned=yes ;;
		esac
	done
	set +f; unset IFS
	[ $failed = no ] || [ "$role,$evicted" = Started,no ] || banned=yes
	[ $banned,$managed != yes,yes ] || again "pacemaker has given up on $id here"
}
require() {
	if [ -z "$role" ]; then refused="the cluster has no resource $id"
	elif [ -n "$stopped" ]; then refused="$id was stopped by an administrator; to start it, run on a node: $stopped"
	elif [ "$role" = Started ]; then :
	elif [ "$role,$managed" = duplicated,no ]; then again "$id runs on more than one node"
	elif [ "$role" = duplicated ]; then waiting="$id runs on more than one node"
	elif [ $managed = no ]; then again "$id is not running"
	else waiting=${waiting:-"$id is not running$quorum"}
	fi
}
address() {
	case $here,$role,$addresses in
	no,*" $1/"*) misplaced "$@" ;;
	*" $1/"*) ;;
	yes,Started,*) again "$1 is missing from this node, which runs $id" ;;
	esac
}
misplaced() {
	while IFS=' ' read -r index nic family held rest; do
		case $held in "$1"/*) ;; *) continue ;; esac
		if { [ "$2" = 0 ] || [ "$held" = "$1/$2" ]; } && [ "$nic" = "${3:-$nic}" ]; then
			again "$1 is on this node, which does not run $id"
		else
			stray="${stray:+$stray; }pacemaker does not manage $held on $nic, and runs no $id here; on $node, run: ip addr del $held dev $nic"
		fi
	done <<ADDRESSES
$addresses
ADDRESSES
}
process() {
	[ "$here,$role" = yes,Started ] || return 0
	for comm in /proc/[0-9]*/comm; do
		if { read -r comm <"$comm"; } 2>/dev/null && [ "$comm" = "$1" ]; then return; fi
	done
	again "$1 has died on this node"
}
conclude() {
	if [ -z "$status" ]; then verdict=absent
	elif [ "$dc,$joined" != yes,yes ]; then verdict="waiting this node has not joined a cluster$quorum" retry=
	elif [ -n "$refused" ]; then verdict="refused $refused"
	elif [ -n "$retry" ]; then verdict="failed $wrong"
	elif [ -n "$waiting" ]; then verdict="waiting $waiting"
	elif [ -n "$stray" ]; then verdict="refused $stray" stray=
	else verdict=started
	fi
	[ -z "$stray" ] || verdict="$verdict; $stray"
}
`
