package pacemaker

import "github.com/hrun-dev/hrun/tasks/sh"

// abandoned returns a script that follows [Serving.assess]. It ends a wait at once, with
// status 126, if a resource has reached its limit of failures on every node that is online.
// This node has had its retry by then, so it does not matter whether the others have had theirs.
func (s Serving) abandoned() sh.Script {
	script := abandonment
	for _, r := range s.Resources {
		if !r.Optional {
			script += sh.Cmd("abandoned", r.ID) + "\n"
		}
	}
	return script
}

const abandonment sh.Script = `abandoned() {
	case "$retry " in *" $1 "*) ;; *) return 0 ;; esac
	untried=0
	set -f; IFS='<'
	for line in $status; do
		case $line in
		'node '*' online="true"'*) untried=$((untried + 1)) ;;
		"resource_history id=\"$1\" "*' fail-count="INFINITY"'*) untried=$((untried - 1)) ;;
		"resource_history id=\"$1\" "*)
			get migration-threshold; limit=${got:-0}
			get fail-count
			[ "$limit" -eq 0 ] || [ "${got:-0}" -lt "$limit" ] || untried=$((untried - 1))
			;;
		esac
	done
	set +f; unset IFS
	[ $untried -gt 0 ] || { echo "pacemaker has given up on $1 on every node"; exit 126; }
}
`
