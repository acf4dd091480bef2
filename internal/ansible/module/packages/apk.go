package packages

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/login"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func apk(c *module.Call) (module.Result, error) {
	w := readWish(c, c.Choice("state", present, "installed", latest, absent, "removed"))
	if !c.Has("name") && !w.Refresh {
		c.Invalid("nothing to do: set name or update_cache")
	}
	if len(w.Names) < len(c.List("name")) {
		c.Invalid("the name of a package cannot be empty")
	}
	var all []tasks.Task
	if w.Refresh {
		all = append(all, refresh("apk update", sh.Lines(awaitAPK(), "apk update"), "/var/cache/apk/APKINDEX.* /etc/apk/cache/APKINDEX.*"))
	}
	if len(w.Names) > 0 {
		all = append(all, apkRequest{w})
	}
	o, err := c.Do(all...)
	result := output(o, err)
	switch {
	case o.Status > 0 && !o.Change.Empty() && o.Change.Steps[0].Field == "packages":
		result["packages"] = matches(apkProgress(), o.Stdout)
	case err != nil || o.Planned:
	case w.Refresh && len(w.Names) == 0:
		result["msg"] = "updated repository indexes"
	case o.Changed:
		verb := map[bool]string{true: "removed", false: "installed"}[w.State == absent]
		result["packages"], result["msg"] = matches(apkProgress(), o.Stdout), fmt.Sprint(verb, " ", strings.Join(w.Names, ", "))
	case w.State == absent:
		result["msg"] = "package(s) already removed"
	default:
		result["msg"] = "package(s) already installed"
	}
	return result, err
}

var apkProgress = lazyregexp.New(`(?m)^\( *\d+/\d+\) +\S+ +(\S+)`)

func awaitAPK() sh.Script { return sh.Group(packages.Await([]string{"/lib/apk/db/lock"}, 0)) }

// apkRequest is the task that runs apk. A package counts as present only if the world file has it.
type apkRequest struct{ wish }

func (r apkRequest) Effects(got string) effect.Effects { return r.effects(got, "/etc/apk") }

func (r apkRequest) Probe() sh.Script {
	script := report + `command -v apk >/dev/null || { echo 'apk is not installed' >&2; exit 1; }
`
	loop := "for name in" + installer.Words(r.Names) + "; do\n"
	if r.State == absent {
		return script + loop + `	if apk info --installed -- "$name" >/dev/null 2>&1; then report "$name" installed not-installed; fi
done`
	}
	upgrades := sh.Script(":")
	if r.State == latest { // of a virtual package, those that it depends on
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
		if r.State != absent {
			return login.Directory + sh.Lines(awaitAPK(), "apk add"+module.If(strings.Contains(got, "\toutdated\t"), " --upgrade")+words)
		}
		// apk succeeds although it keeps a package that others need.
		return sh.Lines(awaitAPK(), "apk del --purge"+words, "for name in"+installer.Words(names)+`; do
	! apk info --installed -- "$name" >/dev/null 2>&1 || { echo "$name is still installed, because other packages need it" >&2; exit 1; }
done`)
	})
}
