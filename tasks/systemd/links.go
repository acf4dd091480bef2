package systemd

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// probeLinks compares an enabled unit's links with its [Install] section:
// UnitFileState=enabled only means that some link exists. It
// prints each missing link as "Unlinked=DIRECTORY" and, if there is one, each
// link that the section does not ask for as "Linked=DIRECTORY". On their own,
// those may be from "systemctl add-wants".
//
// It starts no process, and skips names that it would have to expand or unquote.
const probeLinks sh.Script = `case $s in *UnitFileState=enabled*FragmentPath=/*|*FragmentPath=/*UnitFileState=enabled*)
	id=${s#*Id=} files=${s#*FragmentPath=} more= wants= requires= lacks=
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
		lacks=yes
	}
	for unit in $wants; do linked "$unit.wants"; done
	for unit in $requires; do linked "$unit.requires"; done
	if [ -n "$lacks" ] && [ ! -L "$etc/$id" ]; then
		for f in "$etc"/*.wants/"$id" "$etc"/*.requires/"$id"; do
			[ -L "$f" ] || continue
			f=${f%/*} f=${f##*/}
			case " $wants $requires " in *" ${f%.*} "*) ;; *) echo "Linked=$f" ;; esac
		done
	fi ;;
esac`

// planLinks adds the links that an enabled unit lacks, and removes the former
// ones.
func (u Unit) planLinks(c *tasks.Change, now status) {
	switch {
	case now.file != string(Enabled) || len(now.unlinked) == 0:
	case len(now.linked) == 0:
		c.Differ("boot links", "none", strings.Join(now.unlinked, " "), sh.Cmd("systemctl", "enable", u.Name))
	default:
		c.Differ("boot links", strings.Join(now.linked, " "), strings.Join(now.unlinked, " "), sh.Cmd("systemctl", "reenable", u.Name))
	}
}
