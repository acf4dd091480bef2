package passwd

import (
	"cmp"
	"path"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Home is what a user's home directory should be.
type Home struct {
	Path, Skeleton string
	Create, Move   bool
}

// look prints the expanded Path as "target", "home" if the directory that the user should
// have exists, and "movable" if the present one does. It leaves the former in $home.
func (h Home) look(user string) sh.Script {
	s := sh.Script("home=${entry%:*}; home=${home##*:}\n")
	if h.Move {
		s += `if [ -e "$home" ]; then echo movable; fi` + "\n" + lookForMove(user)
	}
	if h.Path != "" {
		s += "home=" + hostfile.Path{Name: h.Path}.Word() + `; printf 'target %s\n' "$home"` + "\n"
	}
	return s + `if [ -e "$home" ]; then echo home; fi` + "\n"
}

// parents creates the directories above a home, which older versions of useradd(8) do not.
func (h Home) parents(dir string) sh.Script {
	if dir == "" || !h.Create {
		return ""
	}
	return sh.Cmd("mkdir", "-p", "--", path.Dir(path.Clean(dir)))
}

// plan is for a user that exists.
func (h Home) plan(c *tasks.Change, a account, now state) {
	dir := cmp.Or(now.more["target"], now.home)
	moves := dir != now.home && now.has("movable")
	switch {
	case now.has("moving"):
		c.Add(tasks.Step{Op: tasks.Update, Field: "home, with its files", Was: now.more["moving"] + " (partly moved)", Want: dir, Do: a.finishMove()})
		return
	case moves:
		c.Differ("home, with its files", now.home, dir, a.startMove(now.home, dir))
	default:
		c.Differ("home", now.home, dir, a.usermod("-d", dir))
	}
	if h.Create && !moves && !now.has("home") && dir != "" {
		c.Differ("home directory", "absent", "present", h.create(a.Name, path.Clean(dir)))
	}
}

// create makes a home as useradd(8) would, and renames it into place when it is complete.
func (h Home) create(user, dir string) sh.Script {
	return "home=" + sh.Word(dir) + " skeleton=" + sh.Word(cmp.Or(h.Skeleton, "/etc/skel")) + ` mode= mask=022
if [ -f /etc/login.defs ]; then
	while read -r key value _; do
		case $key in HOME_MODE) mode=$value ;; UMASK) mask=$value ;; esac
	done </etc/login.defs
fi
` + h.parents(dir) + ` && stage=$(mktemp -d "${home%/*}/.hrun.XXXXXX") || exit
trap 'rm -rf "$stage"' 0
if [ -d "$skeleton" ]; then cp -a "$skeleton/." "$stage/home"; else mkdir "$stage/home"; fi &&
chown -hR ` + hosttask.LoginOwner(user) + ` "$stage/home" &&
chmod "$(printf %o $((0${mode:-777 & ~0$mask})))" "$stage/home" &&
mv -T "$stage/home" "$home" || exit
` + atomicwrite.Relabel(`"$home"`)
}
