package pkgtool

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// RefreshAPK returns the task that updates the lists of apk.
func RefreshAPK() installer.Work {
	return refresh("apk update", sh.Lines(awaitAPK(), "apk update"), "/var/cache/apk/APKINDEX.* /etc/apk/cache/APKINDEX.*")
}

// APK returns the task that runs apk.
func APK(w Wish) tasks.Task { return apkRequest{w} }

func awaitAPK() sh.Script { return sh.Group(installer.Await([]string{"/lib/apk/db/lock"}, "", 0)) }

// apkRequest is the task that runs apk. A package counts as present only if the world file has it.
type apkRequest struct{ wish }

func (r apkRequest) Effects(got string) effect.Effects { return r.effects(got, "/etc/apk") }

func (r apkRequest) Probe() sh.Script {
	script := report + `command -v apk >/dev/null || { echo 'apk is not installed' >&2; exit 1; }
`
	loop := "for name in" + installer.Words(r.Names) + "; do\n"
	if r.State == Absent {
		return script + loop + `	if apk info --installed -- "$name" >/dev/null 2>&1; then report "$name" installed not-installed; fi
done`
	}
	upgrades := sh.Script(":")
	if r.State == Latest { // of a virtual package, those that it depends on
		upgrades = `set -- "$name"
		case $(apk -v info --description -- "$name" 2>/dev/null) in
		"$name: virtual meta package"*) set -- $(apk -v info --depends -- "$name" 2>/dev/null); shift ;;
		esac
		for name; do
			versions=$(apk version -- "$name") || exit
			case $versions in *' < '*) report "$name" outdated latest ;; esac
		done`
	}
	return script + `set -f
world=$(cat /etc/apk/world) || exit
world=$(printf ' %s ' $world)
` + loop + `	case $world in
	*" $name"[\ @=\<\>~]*) ` + upgrades + ` ;;
	*) report "$name" not-installed installed ;;
	esac
done`
}

func (r apkRequest) Plan(got string) (tasks.Change, error) {
	return plan(got, "apk", false, func(names []string) sh.Script {
		words := " --" + installer.Words(names)
		if r.State != Absent {
			return login.Directory + sh.Lines(awaitAPK(), "apk add"+hosttask.If(strings.Contains(got, "\toutdated\t"), " --upgrade")+words)
		}
		// apk succeeds although it keeps a package that others need.
		return sh.Lines(awaitAPK(), "apk del --purge"+words, "for name in"+installer.Words(names)+`; do
	! apk info --installed -- "$name" >/dev/null 2>&1 || { echo "$name is still installed, because other packages need it" >&2; exit 1; }
done`)
	})
}
