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
	"$d/$name:"*|"$name: "*|"Unit $name has a bad "*|"Failed to prepare filename "*) printf '%s\n' "$line" ;;
	esac
done)
[ -z "$faults" ] || { printf '%s\n' "$faults"; exit 1; }
`, "verify", name)
}
