// Package maintenance turns pacemaker's maintenance mode on and off for hrun, and
// provides the watchdog that ends it if the run does not.
//
// The cluster property [Mark] records an unfinished change, so that any node and any
// later run can tell hrun's maintenance mode from an administrator's.
package maintenance

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mark names the property, and its set. Its value says who turned maintenance mode
// on: "hrun" or "administrator".
const Mark = "hrun-maintenance"

// standbys is a property in the set [Mark]. It lists the nodes whose standby lasts
// only until pacemaker stops, and would not survive the change.
const standbys = Mark + "-standby"

// LastHandler is the name of the handler that ends a change. While it is pending, a
// node's files may differ from what corosync runs with, there or on other nodes.
const LastHandler = "leave maintenance mode"

// marker returns the file that shows that [LastHandler] is pending, relative to hrun's
// state directory.
func marker() string {
	return "owed/" + program.Marker{Name: LastHandler}.File()
}

// Unfinished returns the condition that a change is unfinished, whether or not
// maintenance mode is still on.
func Unfinished() sh.Script {
	return "{ " + ReadMark + `[ $stored = paused ] || [ -e "$hrun_state"/` + sh.Word(marker()) + " ]; }"
}

// CIB is the path of a node's copy of the cluster configuration.
const CIB = "/var/lib/pacemaker/cib/cib.xml"

// ReadMark sets $stored to "none", "empty", "resources" or "paused", and in the last
// case $stored_line to the mark's element. It reads [CIB], so it starts no process and
// works while pacemaker is down. Properties precede resources in the file.
const ReadMark sh.Script = `stored=none
if [ -r ` + CIB + ` ]; then
	stored=empty
	while read -r stored_line; do
		case $stored_line in
		*'name="` + Mark + `"'*) stored=paused; break ;;
		*'<primitive '*) stored=resources; break ;;
		esac
	done <` + CIB + `
fi
`

// Borrowed is the condition that an unfinished change found maintenance mode already
// on. It sets the variables of [ReadMark].
const Borrowed sh.Script = "{ " + ReadMark + `case $stored:${stored_line-} in paused:*'value="administrator"'*) ;; *) false ;; esac; }`

// Property defines a function that sets $said to a cluster property, or to "unset". It
// ends the shell if pacemaker does not answer.
const Property sh.Script = `property() { said=$(timeout 20 crm_attribute --type crm_config --name "$1" --query --quiet --default unset) || exit; }
`

// True is the shell pattern of the values that pacemaker takes for true.
const True = `[Tt][Rr][Uu][Ee]|[Oo][Nn]|[Yy]|[Yy][Ee][Ss]|1`

// On is the condition that maintenance mode is on. It needs [Property].
const On sh.Script = `{ property maintenance-mode; case $said in ` + True + `) ;; *) false ;; esac; }`

// Off is the command that an administrator types to end maintenance mode.
const Off = "crm_attribute --name maintenance-mode --delete"

// outrank makes this configuration win over that of nodes that join later: new ones,
// which may have formed a cluster of their own, and those that still have the mark.
// Nodes may do this at once, and pacemaker rejects a number that is no longer the highest.
const outrank sh.Script = `(
	for try in 1 2 3; do
		rank=$(timeout 20 cibadmin --query) && rank=${rank#*' admin_epoch="'} &&
		timeout 20 cibadmin --modify --xml-text "<cib admin_epoch=\"$((${rank%%'"'*} + 1))\"/>" && exit
	done
	exit 1
)`

// set turns maintenance mode on for $owner. The mark comes first, so that hrun never
// mistakes its own maintenance for an administrator's.
const set sh.Script = `timeout 20 crm_attribute --type crm_config --set-name ` + Mark + ` --name ` + Mark + ` --update "$owner" &&
timeout 20 crm_attribute --type crm_config --name maintenance-mode --update true`

// Enter returns the script that turns maintenance mode on, after a failover in
// progress has had time to finish. leaving names nodes whose standby need not be kept.
func Enter(leaving []string) sh.Script {
	return Property + `owner=hrun
if ` + On + `; then
	property ` + Mark + `
	[ "$said" = hrun ] || owner=administrator
else
	timeout 40 crm_resource --wait --timeout=30s >&2
fi
` + outrank + ` && ` + set + ` || exit
status=$(timeout 20 cibadmin --query --scope status) || exit
leaving=` + sh.Word(" "+strings.Join(leaving, " ")+" ") + ` standbys=
while read -r line; do
	case $line in
	'<node_state '*) node=${line#*' uname="'} node=${node%%'"'*} ;;
	'<nvpair '*' name="standby"'*)
		value=${line#*' value="'}
		case $leaving in *" $node "*) continue ;; esac
		case ${value%%'"'*} in ` + True + `) standbys="$standbys $node" ;; esac
		;;
	esac
done <<STATUS
$status
STATUS
[ -z "$standbys" ] || timeout 20 crm_attribute --type crm_config --set-name ` + Mark + ` --name ` + standbys + ` --update "${standbys# }" || exit
`
}

// Leave undoes [Enter]; an administrator's maintenance mode stays on. If someone has
// already ended the mode, they have also decided where resources run, so standbys are
// not restored. It needs [Property].
const Leave sh.Script = `if ` + On + `; then
	property ` + standbys + `
	[ "$said" = unset ] || for node in $said; do
		timeout 20 crm_attribute --quiet --lifetime reboot --node "$node" --name standby --update on >&2
	done
	property ` + Mark + `
	[ "$said" != hrun ] || timeout 20 ` + Off + ` >&2 || exit
fi
timeout 20 cibadmin --delete --scope crm_config --xml-text '<cluster_property_set id="` + Mark + `"/>' || exit
`
