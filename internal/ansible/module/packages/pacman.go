package packages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/login"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func pacman(c *module.Call) (module.Result, error) {
	c.Exclusive("name", "upgrade")
	r := pacmanRequest{
		wish:    readWish(c, c.Choice("state", present, "installed", latest, absent, "removed")),
		Upgrade: c.Bool("upgrade", false), NoSave: c.Bool("remove_nosave", false),
	}
	if !c.Has("name") && !c.Has("update_cache") && !c.Has("upgrade") {
		c.Invalid("nothing to do: set name, update_cache or upgrade")
	}
	if r.State == absent && slices.ContainsFunc(r.Names, installer.IsURL) {
		c.Unsupported("hrun cannot remove a package by its URL")
	}
	if r.Upgrade {
		r.State = latest
	}
	result, updated := module.Result{"changed": false, "msg": "Nothing to do"}, false
	var o module.Outcome
	var err error
	if r.Refresh {
		o, err = c.Do(refresh("pacman --sync --refresh", pacmanRefresh, "/var/lib/pacman/sync/*.db"))
		if result = output(o, err); err != nil {
			return result, err
		}
		updated = o.Planned || strings.HasSuffix(o.Stdout, listsDiffer+"\n")
		if result["changed"], result["msg"] = false, "Updated package db"; !o.Planned {
			result["stdout"] = strings.TrimSuffix(o.Stdout, listsDiffer+"\n")
		}
	}
	if r.Upgrade || len(r.Names) > 0 {
		o, err = c.Do(r)
		result = r.result(o, err)
	}
	if r.Refresh {
		result["cache_updated"], result["changed"] = updated, err == nil && (updated || result["changed"] == true)
	}
	return result, err
}

const listsDiffer = "hrun: the lists have changed"

const pacmanRefresh sh.Script = `before=$(pacman --sync --list 2>/dev/null)
pacman --sync --refresh || exit
[ "$before" = "$(pacman --sync --list)" ] || echo '` + listsDiffer + `'`

// pacmanRequest is the task that runs pacman. A name may also be that of a group or a file, a URL, or
// something that a package provides.
type pacmanRequest struct {
	wish
	Upgrade, NoSave bool
}

func (r pacmanRequest) Effects(got string) effect.Effects {
	return r.effects(got, "/etc/pacman.conf", "/etc/pacman.d")
}

// Probe takes the status 1 of "--query --upgrades" to mean that there are none. A fifth word there
// marks a package in IgnorePkg.
func (r pacmanRequest) Probe() sh.Script {
	script := report + login.Directory + `installed=$(pacman --query) || exit
newer=` + module.If(r.State == latest, `$(pacman --query --upgrades || [ $? = 1 ]) || exit`) + "\n"
	if r.Upgrade {
		return script + `printf '%s\n' "$newer" | while read -r name was _ want ignored; do
	[ -z "$want" ] || [ -n "$ignored" ] || report "$name" "$was" "$want"
done`
	}
	judge := `if [ -z "$was" ]; then report "$1" not-installed installed "$2"; return; fi
	want=$(printf '%s\n' "$newer" | awk -v "name=$1" 'NF == 4 && $1 == name { print $4 }')
	[ -z "$want" ] || report "$1" "$was" "$want" "$2"`
	file := `if pending=$(pacman --upgrade --needed --print-format %n -- "$name" 2>/dev/null) && [ -z "${pending#loading packages...}" ]
		then :; else report "$name" not-installed installed "` + fileMark + `$name"; fi`
	url := `report "$name" '' '' "` + fileMark + `$name"`
	if r.State == absent {
		judge = `[ -z "$was" ] || report "$1" "$was" not-installed`
		file = `judge "$(pacman --query --quiet --file -- "$name" 2>/dev/null)"`
	}
	return script + `groups=$(pacman --sync --groups --groups 2>/dev/null)
version() {
	was=
	case "
$installed" in *"
$1 "*) was=$(printf '%s\n' "$installed" | awk -v "name=$1" '$1 == name { print $2 }') ;; esac
}
judge() {
	version "$1"
	` + sh.Script(judge) + `
}
for name in` + installer.Words(r.Names) + `; do
	members=$(printf '%s\n' "$groups" | awk -v "name=$name" '$1 == name && !seen[$2]++ { print $2 }')
	version "$name"
	if [ -n "$members" ]; then for member in $members; do judge "$member" "$member"; done
	elif [ -n "$was" ]; then judge "$name" "$name"
	elif package=$(pacman --sync --nodeps --nodeps --print-format %n -- "$name" 2>/dev/null); then judge "$package" "$name"
	else case $name in
		*://*) ` + sh.Script(url) + ` ;;
		*.pkg.tar* | /* | ./*) ` + sh.Script(file) + ` ;;
		*) judge "$name" "$name" ;;
	esac fi
done`
}

// fileMark precedes an argument that is a file or a URL.
const fileMark = "<"

// Plan returns a script that ends with a line for each package that is installed before or after it,
// but not both.
func (r pacmanRequest) Plan(got string) (tasks.Change, error) {
	return plan(got, "pacman", false, func(arguments []string) sh.Script {
		var names, files []string
		for _, argument := range arguments {
			if file, ok := strings.CutPrefix(argument, fileMark); ok {
				files = append(files, file)
			} else {
				names = append(names, argument)
			}
		}
		const run = "pacman --noconfirm --noprogressbar "
		do := sh.Lines(
			module.If(names != nil, run+"--needed --sync --"+installer.Words(names)),
			module.If(files != nil, run+"--needed --upgrade --"+installer.Words(files)),
		)
		if r.Upgrade {
			do = run + "--sync --sysupgrade --quiet"
		} else if r.State == absent {
			do = run + "--remove" + module.If(r.NoSave, " --nosave") + " --" + installer.Words(names)
		}
		return login.Directory + installer.Scratch + `pacman --query | sort >"$scratch/before"
` + do + ` || exit
echo '` + differences + `'
pacman --query | sort | comm -3 "$scratch/before" -`
	})
}

const differences = "hrun: the packages that differ"

var (
	pacmanAdded   = lazyregexp.New(`(?m)^\t(\S+) `)
	pacmanRemoved = lazyregexp.New(`(?m)^(\S+ \S+)$`)
)

func (r pacmanRequest) result(o module.Outcome, err error) module.Result {
	result := output(o, err)
	if o.Status > 0 { // pacman explains a conflict on its standard output
		result["msg"] = strings.Join(slices.Concat([]string{fmt.Sprint(result["msg"])}, matches(pacmanConflict(), o.Stdout)), "\n")
	}
	if err != nil || o.Planned {
		return result
	}
	stdout, differ, _ := strings.Cut(o.Stdout, differences+"\n")
	packages, done, idle := matches(pacmanAdded(), differ), "Installed %d package(s)", "package(s) already installed"
	if r.State == absent {
		packages = matches(pacmanRemoved(), differ)
		done, idle = "Removed %d package(s)", "package(s) already absent"
		for i, p := range packages {
			packages[i] = strings.Replace(p, " ", "-", 1)
		}
	}
	switch {
	case len(packages) == 0 && r.Upgrade:
		return module.Result{"changed": false, "msg": "Nothing to upgrade"}
	case len(packages) == 0:
		return module.Result{"changed": false, "packages": packages, "msg": idle}
	case r.Upgrade:
		result["msg"] = "System upgraded"
	default:
		result["msg"] = fmt.Sprintf(done, len(packages))
	}
	result["packages"], result["stdout"] = packages, stdout
	return result
}

var pacmanConflict = lazyregexp.New(`(?m)^:: (.*(?:breaks dependency|unable to satisfy|in conflict).*)`)
