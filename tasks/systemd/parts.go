package systemd

import "github.com/hrun-dev/hrun/tasks/sh"

// The parts of a unit are those that name it in PartOf=. systemd restarts them
// along with it, but systemctl(1) ignores their results. So a unit that only
// groups others, like Debian's postgresql.service, is active while they are down.
//
// hrun never starts a part or resets its failure. It may be a job, or belong to a cluster manager.

// cutProperty moves a property from $s to a variable, so that a probe does not
// print it. It must not be the first property.
func cutProperty(name, variable sh.Script) sh.Script {
	return variable + `=
case $s in *[[:cntrl:]]` + name + `=*)
	rest=${s#*[[:cntrl:]]` + name + `=}
	` + variable + `=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]` + name + `=*}${rest#"$` + variable + `"} ;;
esac`
}

func cutParts() sh.Script { return cutProperty("ConsistsOf", "parts") }

// cutWantedParts is like [cutParts], and keeps only those that the unit wants. Each costs a process later.
func cutWantedParts() sh.Script {
	return cutProperty("ConsistsOf", "all_parts") + "\n" + cutProperty("Wants", "wants") + "\n" + cutProperty("Requires", "requires") + `
parts=
for listed in $all_parts; do
	case " $wants $requires " in *" $listed "*) parts="$parts $listed" ;; esac
done`
}

// showPart sets $facts to the properties of $part.
const showPart sh.Script = `facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic,ConditionTimestampMonotonic,ConditionResult,AssertResult -- "$part") || exit 2`

// eachPart runs body for each $part in $parts that is not masked or gone, with
// its $facts. systemctl quotes a name that has a backslash.
func eachPart(body sh.Script) sh.Script {
	return `for listed in $parts; do
	case $listed in \"*) eval "part=$listed" ;; *) part=$listed ;; esac
	` + showPart + `
	case $facts in *LoadState=loaded*) ;; *) continue ;; esac
	` + body + `
done`
}

// partDown tests $facts for a part that has stopped or failed, even if systemd keeps restarting it. It sets
// $outage to the time of the part's last start, with a prefix if it has not failed.
const partDown sh.Script = `{
		outage=${facts#*ActiveEnterTimestampMonotonic=}
		outage=${outage%%[[:cntrl:]]*}
		case $facts in *ActiveState=failed*) ;; *ActiveState=inactive*) outage="stopped $outage" ;; *Result=success*) false ;; *SubState=auto-restart*) ;; *) false ;; esac
	}`

// A handler leaves a note for each part that it has taken down, and stays pending until that is up again.
// The note has the $outage, so it ends with systemctl reset-failed, and does not apply to a later failure.
// Its name has the version of the format.
const (
	partNote  sh.Script = `"$hrun_state/failed-part-1-$part"`
	takenDown sh.Script = partDown + ` && [ -f ` + partNote + ` ] && read -r noted <` + partNote + ` && [ "$noted" = "$outage" ]`
)

// lastAttempt sets $attempt to the time at which systemd last tried to start the part. That is 0 if it has
// forgotten the part, and does not change if a dependency fails.
const lastAttempt sh.Script = `attempt=${facts#*ConditionTimestampMonotonic=} && attempt=${attempt%%[!0-9]*}`

// chooseParts sets $watched to the parts that must be up after a handler, each as ATTEMPT/PART.
func chooseParts(unit string) sh.Script {
	return "s=$(" + sh.Cmd("systemctl", "show", "-p", "Id,ConsistsOf", unit) + ") || exit\n" + cutParts() + "\nwatched=\n" +
		eachPart(`case $facts in *ActiveState=active*|*ActiveState=reloading*) ;; *) `+takenDown+` || continue ;; esac
	`+lastAttempt+`
	watched="$watched $attempt/$part"`)
}

// survivingParts waits up to two minutes for the jobs of the parts in $watched, and
// fails if one is down. An inactive one passes if systemd has tried to start it, and
// it has finished or has an unmet condition. As in [Unit.watch], a service that does
// not report when it is ready gets a second to fail.
func survivingParts(unit string) sh.Script {
	return `n=0 unsure= down=
for entry in $watched; do
	part=${entry#*/}
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job -- "$part") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
	case $(systemctl show --value -p Type -- "$part") in simple|exec|idle) unsure=yes ;; esac
done
[ -z "$unsure" ] || sleep 1
ended() {
	case $outage in stopped*) ;; *) return 1 ;; esac
	case $attempt in 0 | "${entry%%/*}") return 1 ;; esac
	case $facts in *ConditionResult=no* | *AssertResult=yes*) ;; *) return 1 ;; esac
}
for entry in $watched; do
	part=${entry#*/}
	` + showPart + `
	` + lastAttempt + `
	if ` + partDown + ` && ! ended; then
		down=yes
		case $outage in
		stopped*) problem="has stopped; start it, or accept that by removing "` + partNote + ` ;;
		*) problem='has failed; repair and start it, or accept that with systemctl reset-failed' ;;
		esac
		printf '%s, which is part of %s, %s\n' "$part" ` + sh.Word(full(unit)) + ` "$problem" >&2
		journalctl --sync >/dev/null 2>&1
		journalctl -u "$part" -n 20 --no-pager -o cat --since "@$began" >&2
		mkdir -p "${hrun_state:?}" && echo "$outage" >` + partNote + `
	elif [ -f ` + partNote + ` ]; then rm ` + partNote + `
	fi
done
[ -z "$down" ]`
}

// pendingParts exits 1 if a handler has taken down one of $parts.
func pendingParts() sh.Script { return eachPart(`if ` + takenDown + `; then exit 1; fi`) }

// failedParts prints those of $parts that have failed.
func failedParts() sh.Script {
	return eachPart(`case $facts in *ActiveState=failed*) printf 'FailedPart=%s\n' "$part" ;; esac`)
}
