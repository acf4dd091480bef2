package systemd

import "github.com/hrun-dev/hrun/tasks/sh"

// verify returns a command that checks a candidate unit file, whose path is
// appended, with systemd-analyze(1). It copies the file to a temporary
// directory, because systemd derives the unit name from the file name.
//
// The exit status is unreliable: 0 for ignored settings, and 1 for a missing
// command or an error in another unit. Only messages about this file count.
func verify(name string) sh.Script {
	return sh.Cmd("sh", "-c", `name=$1
command -v systemd-analyze >/dev/null || { echo 'not verified: there is no systemd-analyze'; exit 0; }
d=$(mktemp -d) || exit
trap 'rm -rf "$d"' EXIT
cp "$2" "$d/$name" || exit
faults=$(systemd-analyze verify --man=no "$d/$name" 2>&1 | while IFS= read -r line; do
	case $line in
	"$name: Command "*" is not executable: "*) ;;
	"$name: Failed to create "*"/start: Unit "*" not found.") ;;
	*": Special user "*" configured"*) ;;
	"$d/$name:"*|"$name: "*|"Unit $name has a bad "*|"Failed to prepare filename "*) printf '%s\n' "$line" ;;
	esac
done)
[ -z "$faults" ] || { printf '%s\n' "$faults"; exit 1; }
`, "verify", name)
}

// verify returns a command that loads the unit with a candidate drop-in, whose
// path is appended. In a directory ahead of the others, the candidate hides the
// old file, and an empty file hides each one that Only will remove.
//
// It fails for a line that systemd ignores, but not for advice, and for a unit
// that systemd would load without the candidate but refuses with it. A stub
// stands in for a unit that is masked or not installed yet.
func (d DropIn) verify() sh.Script {
	var hide sh.Script
	if d.Only {
		hide = d.others(`: >"$d/$unit.d/${f##*/}"`) + "\n"
	}
	return sh.Cmd("sh", "-c", `unit=$1 name=$2
command -v systemd-analyze >/dev/null || { echo 'not verified: there is no systemd-analyze'; exit 0; }
d=$(mktemp -d) || exit
trap 'rm -rf "$d"' EXIT
own=$d/$unit.d/$name
load() { SYSTEMD_UNIT_PATH=$d: systemd-analyze verify --man=no "$d/$unit" 2>&1; }
mkdir "$d/$unit.d" && cp "$3" "$own" || exit
`+string(hide)+`said=$(load)
case $said in
*"Unit "*" has a bad unit file setting"*)
	rm -r "$d/$unit.d" || exit
	case $(load) in *"Unit "*" has a bad unit file setting"*) ;; *) printf '%s\n' "$said" | sed "s|$d/||"; exit 1 ;; esac ;;
"Unit "*" not found."|"Unit "*" is masked.")
	echo '[Unit]' >"$d/$unit" && said=$(load) ;;
esac
faults=$(printf '%s\n' "$said" | while IFS= read -r line; do
	case $line in "$own":*) ;; *) continue ;; esac
	case ${line#"$own"} in
	*obsolete*|*deprecated*) ;;
	*[Ii]gnor*|*Unknown*|*Failed*|*Invalid*|*Missing*) printf '%s\n' "${line#"$d/"}" ;;
	esac
done)
[ -z "$faults" ] || { printf '%s\n' "$faults"; exit 1; }
`, "verify", d.Unit, d.Name+".conf")
}
