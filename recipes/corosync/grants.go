package corosync

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Each user and group that may use corosync has a key, whether the file or uidgid.d names it.
const (
	grantPrefix    = "uidgid.config."
	grantDirectory = directory + "/uidgid.d"
)

// askGrants adds a line such as "granted uid.7" to $corosync_daemon for each entry of uidgid.d,
// or one that begins with "unresolved". It starts no process if the directory is empty.
const askGrants sh.Script = `corosync_flags=$-
set +f
for corosync_file in ` + grantDirectory + `/* ` + grantDirectory + `/.*; do
	[ -f "$corosync_file" ] || continue
	corosync_daemon="$corosync_daemon
$(LC_ALL=C sed -n 's/[[:space:]]*$//; s/^[[:space:]]*\([ug]id\)[[:space:]]*:/\1 /p' "$corosync_file" | while read -r kind name; do
		id=$name database=group
		[ "$kind" = gid ] || database=passwd
		case $name in (*[!0-9]*) id=$(exec timeout 10 getent $database "$name") id=${id#*:*:} id=${id%%:*} ;; esac
		if [ -n "$id" ]; then echo "granted $kind.$id"; else printf 'unresolved %s names the %s %s\n' "$corosync_file" "$kind" "$name"; fi
	done)"
done
case $corosync_flags in *f*) set -f ;; esac`

// grants are users and groups, such as "uid.7".
type grants []string

func (g grants) String() string {
	var all []string
	for _, grant := range g {
		kind, id, _ := strings.Cut(grant, ".")
		all = append(all, kind+" "+cmp.Or(strings.TrimLeft(id, "0"), "0"))
	}
	slices.Sort(all)
	return cmp.Or(strings.Join(slices.Compact(all), ", "), "none")
}
