package aptget

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// manifest returns how to find out what a command of apt-get installs, going by the present lists.
// The lists do not name a package's files, so the packages are downloaded to a temporary directory.
// apt drops its privileges for that only if its own user can write there.
func (o Options) manifest(verb string, arguments sh.Script) effect.Manifest {
	simulate := "simulated=$(" + o.simulate(verb) + arguments + " 2>/dev/null) || exit\n"
	awk := func(program string) sh.Script { return `printf '%s\n' "$simulated" | ` + sh.Cmd("awk", program) }
	download := "apt-get -qq -o Acquire::Retries=0 -o Acquire::http::Timeout=10 -o Acquire::https::Timeout=10" + readOnly + " download"
	return effect.Manifest{
		Packages: string(simulate + awk(`{ sub(/:.*/, "", $2) } $1 == "Inst" { print $2 } $1 == "Remv" || $1 == "Purg" { print "-" $2 }`)),
		Contents: string(simulate + "set -- $(" + awk(`$1 == "Inst" { print $2 "=" substr($3 ~ /^[(]/ ? $3 : $4, 2) }`) + `)
dir=$(mktemp -d) || exit
trap 'rm -rf "$dir"' EXIT
trap exit HUP INT TERM
cd "$dir" && ` + download + ` --print-uris "$@" | awk '{ size += $3 } END { printf "%.0f\n", size; exit !NR || size > '"$budget"' }' || exit
chown _apt . 2>/dev/null
` + download + ` "$@" >/dev/null 2>&1 || exit
[ -O . ] || chown 0 . || exit
for deb in *.deb; do
	files=$(dpkg-deb --fsys-tarfile "$deb" | tar -tf -) || exit
	case $files in */sysusers.d/*) : >"$deb.users" ;; esac
	case $files in */tmpfiles.d/*) : >"$deb.paths" ;; esac
	printf '%s\n' "$files" | sed -n 's,/$,,; /^[.]\/usr\/share\//d; s,^[.]/,/,p'
done
echo
for deb in *.deb; do
	[ ! -e "$deb.users" ] || dpkg-deb --fsys-tarfile "$deb" | tar -xOf - --wildcards '*/sysusers.d/*' | sed '/^#/d; s/^/systemd-sysusers /'
	[ ! -e "$deb.paths" ] || dpkg-deb --fsys-tarfile "$deb" | tar -xOf - --wildcards '*/tmpfiles.d/*' | sed '/^#/d'
	dpkg-deb --control "$deb" "$deb.d" || exit
	for script in "$deb.d/preinst" "$deb.d/config" "$deb.d/postinst"; do
		[ ! -e "$script" ] || sed '/^[[:space:]]*#/d' "$script" || exit
	done
done`),
		Sources: slices.Concat(
			effect.Path.Of("/etc/apt/sources.list", "/etc/apt/preferences"), effect.Tree.Of("/etc/apt/sources.list.d", "/etc/apt/preferences.d")),
	}
}
