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

// RefreshPacman returns the task that updates the lists of pacman.
func RefreshPacman() installer.Work {
	return refresh("pacman --sync --refresh", pacmanRefresh, "/var/lib/pacman/sync/*.db")
}

// Pacman returns the task that runs pacman. It may upgrade all packages, and remove without backups.
func Pacman(w Wish, upgrade, noSave bool) tasks.Task { return pacmanRequest{w, upgrade, noSave} }

// ListsDiffer is the last line of a refresh that has brought something new.
const ListsDiffer = "hrun: the lists have changed"

const pacmanRefresh sh.Script = `before=$(pacman --sync --list 2>/dev/null)
pacman --sync --refresh || exit
[ "$before" = "$(pacman --sync --list)" ] || echo '` + ListsDiffer + `'`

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
newer=` + hosttask.If(r.State == Latest, `$(pacman --query --upgrades || [ $? = 1 ]) || exit`) + "\n"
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
	if r.State == Absent {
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
			hosttask.If(names != nil, run+"--needed --sync --"+installer.Words(names)),
			hosttask.If(files != nil, run+"--needed --upgrade --"+installer.Words(files)),
		)
		if r.Upgrade {
			do = run + "--sync --sysupgrade --quiet"
		} else if r.State == Absent {
			do = run + "--remove" + hosttask.If(r.NoSave, " --nosave") + " --" + installer.Words(names)
		}
		return login.Directory + installer.Scratch + `pacman --query | sort >"$scratch/before"
` + do + ` || exit
echo '` + Differences + `'
pacman --query | sort | comm -3 "$scratch/before" -`
	})
}

// Differences precedes the packages that a transaction has changed.
const Differences = "hrun: the packages that differ"
