package user

import (
	"path"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// readDefaults sets $base and $skel as useradd(8) does, and $subvolume if it uses Btrfs.
func readDefaults(etc string) sh.Script {
	file := sh.Word(below(etc, "default/useradd"))
	return `base= skel= subvolume=
if [ -r ` + file + ` ]; then
	while IFS== read -r key value || [ -n "$key" ]; do
		case $key in HOME) base=$value ;; SKEL) skel=$value ;; BTRFS_SUBVOLUME_HOME) subvolume=${value#no} ;; esac
	done <` + file + `
fi
base=${base:-/home} skel=${skel:-` + sh.Word(below(etc, "skel")) + `}
`
}

// lookBase prints "base" and the directory for new homes, unless that is /home.
func lookBase(etc string) sh.Script {
	return readDefaults(etc) + `[ "$base" = /home ] || printf 'base %s\n' "$base"`
}

// defaultHome returns the home that useradd(8) chooses, given what [lookBase] has printed.
func defaultHome(name, got string) string { return path.Join(or(printed(got, "base"), "/home"), name) }

// addWithHome creates a user and then the home, because a home that "useradd -m" has only begun
// looks complete. It leaves both to useradd(8) if the home exists, or if the host has hooks that
// expect it, a second skeleton or a subvolume for each home.
func addWithHome(etc, name, home string, withHome, withoutHome sh.Script) sh.Script {
	if !path.IsAbs(home) {
		return withHome
	}
	home = path.Clean(home)
	more := sh.Cmd("ls", "-A", below(etc, "shadow-maint/useradd-post.d")) + "; " + sh.Cmd("ls", "-A", path.Clean(below(etc, "../usr/etc/skel")))
	return readDefaults(etc) + `if [ -e ` + sh.Word(home) + ` ] || [ -n "$subvolume$({ ` + more + `; } 2>/dev/null)" ]; then
` + sh.Subshell(withHome) + `
else
` + sh.Lines(
		sh.Subshell("umask 022; "+sh.Cmd("mkdir", "-p", path.Dir(home))),
		sh.Subshell(withoutHome),
		makeHome(etc, name, home),
	) + `
fi`
}

// makeHome creates an existing user's home directory, and renames it into place
// once the user owns its contents.
func makeHome(etc, name, home string) sh.Script {
	home = path.Clean(home)
	return atomicwrite.Beside(home, "",
		`mkdir "./$n"`,
		`chmod g-s "./$n"`, // useradd(8) does not pass on the bit of the parent
		sh.Subshell(readDefaults(etc)+copySkeleton+"find \"./$n\" -type l -exec "+sh.Cmd("sh", "-c", redirectLinks, "sh", home)+` "$skel" {} +`),
		"owner=$("+sh.Cmd("id", "-u", name)+"):$("+sh.Cmd("id", "-g", name)+")",
		`chown -hR "$owner" "./$n"`,
		sh.Group(homeMode(etc)),
		`mv -T "./$n" "../$n"`,
		atomicwrite.Relabel(`"../$n"`),
	)
}

// copySkeleton copies only the entries, so that "./$n" keeps the ACL that it has inherited.
const copySkeleton sh.Script = `set --
for entry in "$skel"/* "$skel"/.[!.]* "$skel"/..?*; do
	if [ -e "$entry" ] || [ -L "$entry" ]; then set -- "$@" "$entry"; fi
done
[ $# = 0 ] || cp -dRp "$@" "./$n/" || exit
`

// redirectLinks makes links into the skeleton point into the home, as useradd(8) does.
const redirectLinks = `home=$1 skel=$2; shift 2
for link; do
	target=$(readlink "$link") || exit
	case $target in "$skel"/*) ln -sfn "$home${target#"$skel"}" "$link" || exit ;; esac
done`

// homeMode gives "./$n" the mode that useradd(8) would; see login.defs(5).
func homeMode(etc string) sh.Script {
	defs := sh.Word(below(etc, "login.defs"))
	return `mode= mask=022
if [ -f ` + defs + ` ]; then
	while read -r key value _ || [ -n "$key" ]; do
		value=${value#\"} value=${value%%[!0-9A-Fa-fx]*}
		case $key in HOME_MODE) mode=$value ;; UMASK) mask=${value:-$mask} ;; esac
	done <` + defs + `
fi
chmod "$(printf %o $((${mode:-0777 & ~$mask})))" "./$n"`
}
