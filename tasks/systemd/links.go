package systemd

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// probeLinks compares an enabled unit's links with its [Install] section:
// UnitFileState=enabled only means that some link exists. It
// prints each missing link as "Unlinked=DIRECTORY".
//
// It starts no process, and skips names that it would have to expand or unquote.
const probeLinks sh.Script = `case $s in *UnitFileState=enabled*FragmentPath=/*|*FragmentPath=/*UnitFileState=enabled*)
	id=${s#*Id=} files=${s#*FragmentPath=} more= wants= requires=
	case $s in *DropInPaths=/*) more=${s#*DropInPaths=} ;; esac
	id=${id%%[[:cntrl:]]*} own=${files%%[[:cntrl:]]*} etc=` + directory + `
	for f in "$own" ${more%%[[:cntrl:]]*}; do
		case $f in "$own"|*/"$id".d/*) [ -r "$f" ] || continue ;; *) continue ;; esac
		install=
		while IFS=' 	=' read -r key value || [ -n "$key" ]; do
			case $install$key in
			'[Install]'*|:'[Install]'*) install=: ;;
			:\[*) install= ;;
			:WantedBy) wants=${value:+$wants $value} ;;
			:RequiredBy) requires=${value:+$requires $value} ;;
			esac
		done <"$f"
	done
	linked() {
		case $1 in *[!A-Za-z0-9:_.@-]*|*@.*) return ;; esac
		for f in "$etc" /usr/lib/systemd/system /lib/systemd/system; do [ ! -L "$f/$1/$id" ] || return; done
		echo "Unlinked=$1"
	}
	for unit in $wants; do linked "$unit.wants"; done
	for unit in $requires; do linked "$unit.requires"; done ;;
esac`

// planLinks adds the links that an enabled unit lacks. Other links stay, because
// those of a former [Install] section look like those of "systemctl add-wants".
func (u Unit) planLinks(c *tasks.Change, now status) {
	if now.file == string(Enabled) && len(now.unlinked) > 0 {
		c.Add(tasks.Step{Op: tasks.Create, Field: "boot links", Was: "none", Want: strings.Join(now.unlinked, " "), Do: sh.Cmd("systemctl", "enable", u.Name)})
	}
}
