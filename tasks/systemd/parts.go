package systemd

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The parts of a unit are those that name it in PartOf=. systemd restarts them
// along with it, but systemctl(1) ignores their results. So a unit that only
// groups others, like Debian's postgresql.service, is active while they are down.

// cutParts moves ConsistsOf from the properties in $s to $parts, so that a
// probe prints only the parts that matter. It must not be the first property.
const cutParts sh.Script = `parts=
case $s in *[[:cntrl:]]ConsistsOf=*)
	rest=${s#*[[:cntrl:]]ConsistsOf=}
	parts=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]ConsistsOf=*}${rest#"$parts"} ;;
esac`

// listParts sets $parts.
func listParts(unit string) sh.Script {
	return "s=$(" + sh.Cmd("systemctl", "show", "-p", "Id,ConsistsOf", unit) + ") || exit\n" + cutParts
}

// showPart sets $facts to the properties of $part.
const showPart sh.Script = `facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic -- "$part") || exit 2`

// eachPart runs body for each $part in $parts that is not masked or gone, with
// its $facts. $wanted is set if the unit pulls it in. systemctl quotes a name
// that has a backslash.
func eachPart(unit string, body sh.Script) sh.Script {
	return `[ -z "$parts" ] || pulled=$(` + sh.Cmd("systemctl", "show", "--value", "-p", "Wants,Requires", unit) + `) || exit 2
for part in $parts; do
	wanted=
	for other in $pulled; do [ "$other" != "$part" ] || wanted=yes; done
	case $part in \"*) eval "part=$part" ;; esac
	` + showPart + `
	case $facts in *LoadState=loaded*) ;; *) continue ;; esac
	` + body + `
done`
}

// Tests of $facts. Unlike a handler, a [Unit] tolerates a service that systemd keeps restarting.
const (
	partFailed sh.Script = `case $facts in *ActiveState=failed*) ;; *) false ;; esac`
	partDown   sh.Script = `case $facts in *ActiveState=failed*) ;; *Result=success*) false ;; *SubState=auto-restart*) ;; *) false ;; esac`
)

// checkParts waits up to two minutes for the jobs of the units in $watched, and
// runs check for each $part. As in [Unit.watch], a service that does not report
// when it is ready gets a second to fail.
func checkParts(check sh.Script) sh.Script {
	return `n=0 unsure= down=
for part in $watched; do
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job -- "$part") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
	case $(systemctl show --value -p Type -- "$part") in simple|exec|idle) unsure=yes ;; esac
done
[ -z "$unsure" ] || sleep 1
for part in $watched; do
	` + showPart + `
	` + check + `
done
[ -z "$down" ]`
}

// blamePart prints the journal of $part since $began, and makes [checkParts] fail.
func blamePart(unit string) sh.Script {
	return `down=yes
		printf '%s, which is part of %s, has failed\n' "$part" ` + sh.Word(full(unit)) + ` >&2
		journalctl --sync >/dev/null 2>&1
		journalctl -u "$part" -n 20 --no-pager -o cat --since "@$began" >&2`
}

// A handler leaves a note for each part that fails, because systemd does not
// start that again unless the unit wants it. The note has the time of the
// part's last start, so it does not apply to a later failure.
const (
	partNote  sh.Script = `"$hrun_state/failed-$part"`
	lastStart sh.Script = `entered=${facts#*ActiveEnterTimestampMonotonic=} && entered=${entered%%[[:cntrl:]]*}`
	partNoted sh.Script = `[ -f ` + partNote + ` ] && read -r noted <` + partNote + ` && ` + lastStart + ` && [ "$noted" = "$entered" ]`
)

// chooseParts sets $watched to the parts that must survive a handler, and
// $retried to those that it has to start itself. $restarts is set unless the
// handler only reloads.
func chooseParts(unit string) sh.Script {
	return listParts(unit) + "\nwatched= retried=\n" + eachPart(unit, `if [ -n "$wanted" ] && [ -n "$restarts" ]; then :
	elif `+partDown+` && `+partNoted+`; then retried="$retried $part"
	else case $facts in *ActiveState=active*|*ActiveState=reloading*) ;; *) continue ;; esac
	fi
	watched="$watched $part"
	systemctl reset-failed -- "$part" >/dev/null 2>&1 || :`)
}

// survivingParts fails if one of the parts from [chooseParts] is down.
func survivingParts(unit string) sh.Script {
	return `[ -z "$retried" ] || systemctl start -- $retried 2>/dev/null || :` + "\n" + checkParts(`if `+partDown+`; then
		`+blamePart(unit)+`
		mkdir -p "${hrun_state:?}" && `+lastStart+` && echo "$entered" >`+partNote+`
	elif [ -f `+partNote+` ]; then rm `+partNote+`
	fi`)
}

// pendingParts exits 1 if a handler has yet to bring up one of $parts.
func pendingParts(unit string) sh.Script {
	return eachPart(unit, `if `+partDown+` && { [ -n "$wanted" ] || { `+partNoted+`; }; }; then exit 1; fi`)
}

// probeParts prints the failed parts that the unit wants. A stopped one may be so on purpose.
func (u Unit) probeParts() sh.Script {
	return eachPart(u.Name, `if [ -n "$wanted" ] && `+partFailed+`; then printf 'FailedPart=%s\n' "$part"; fi`)
}

// startedParts fails if a part that the unit wants has failed.
func (u Unit) startedParts() sh.Script {
	return listParts(u.Name) + "\nwatched=\n" + eachPart(u.Name, `[ -z "$wanted" ] || watched="$watched $part"`) + "\n" +
		checkParts(`if `+partFailed+`; then
		`+blamePart(u.Name)+`
	fi`)
}

// onFailedParts returns a systemctl command for the failed parts, or "" if there are none.
func (s status) onFailedParts(command string) sh.Script {
	if len(s.failedParts) == 0 {
		return ""
	}
	return sh.Cmd("systemctl", slices.Concat([]string{command, "--"}, s.failedParts)...)
}

// planParts starts only the failed parts of a running unit, since "systemctl
// start" of the unit would also start the stopped ones. Both states begin with
// "active", so that an undo does not stop the unit.
func (u Unit) planParts(c *tasks.Change, now status) {
	start := "began=$(date +%s)\n" + now.onFailedParts("reset-failed") + "\n" + now.onFailedParts("start") + " || :\n" + u.startedParts()
	c.Differ("state", "active ("+strings.Join(now.failedParts, ", ")+" failed)", "active", start)
}
