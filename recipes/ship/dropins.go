package ship

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dropIns fails if a drop-in overrides the command or a variable of a release. It is a task rather than
// a fact, so that it sees what earlier tasks write or repair.
//
// It asks systemd, not the process: a wrapper may change its variables, and a program may overwrite what
// /proc shows of them. A process with the wrong values would also have done its harm by then.
type dropIns struct {
	Service   string
	GoingBack bool // must work in an emergency, so a variable only gets a warning
	Early     bool // systemd may not have read the latest drop-ins yet

	release   string   `definition:"-" digest:"-"` // its directory
	variables []string `definition:"-" digest:"-"`
}

func (r rollout) dropIns() dropIns {
	names := slices.Concat(slices.Sorted(maps.Keys(r.Environment)), slices.Sorted(maps.Keys(r.SecretEnvironment)))
	return dropIns{Service: r.Name, GoingBack: r.Release != "", release: r.dir(r.to.name), variables: names}
}

func (d dropIns) String() string { return "drop-ins of " + d.Service }

// Probe prints a line for each override of the command and, after a NUL, for each of a variable.
// It reads the directory too, since systemd lists no drop-ins for a unit that does not exist yet.
func (d dropIns) Probe() sh.Script {
	script := "name=" + sh.Word(d.Service+".service") + " release=" + sh.Word(d.release) + `
unit=/etc/systemd/system/$name
show() { systemctl show --value -p "$1" "$name"; }
loaded=$(show DropInPaths) || exit
set +f
for f in "$unit.d"/*.conf $loaded; do
	if grep -Eqs '^[[:space:]]*(ExecStart|WorkingDirectory)[[:space:]]*=' "$f"; then
		printf '%s\n' "$f sets ExecStart or WorkingDirectory, which overrides every release"
	fi
done
printf '\0'
[ -n "$loaded" ] && [ -f "$unit" ] || exit 0
`
	if d.Early {
		script += `[ "$(show NeedDaemonReload)" != yes ] || exit 0` + "\n"
	}
	return script + d.listVariables() + findUnset + findLaterFiles
}

// listVariables puts the release's assignments in $shipped, and their names in the arguments.
func (d dropIns) listVariables() sh.Script {
	names := sh.Cmd("set", append([]string{"--"}, d.variables...)...)
	if d.GoingBack { // the dot skips the last line of a value that ends with "="
		names = `set -- $(printf '%s\n' "$shipped" | sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*\)="..*/\1/p')`
	}
	return `shipped=$(echo; cat "$release` + environmentFile + `" "$release` + secretsFile + `" 2>/dev/null; echo .)
` + names + `
[ $# != 0 ] || exit 0
`
}

// findUnset leaves out the entries that systemctl quotes, whose values may have a name as a word.
// An entry with a value only unsets a variable that has this value.
const findUnset = `entries=$(show UnsetEnvironment) || exit
printf '%s\n' "$entries" | sed -E 's/"([^"\\]|\\.)*"//g' | tr ' ' '\n' | while read -r entry; do
	for v do
		case $entry in
		"$v") ;;
		"$v"=*) case $shipped in *"
$v=\"${entry#*=}\"
"*) ;; *) continue ;; esac ;;
		*) continue ;;
		esac
		grep '^[[:space:]]*UnsetEnvironment' "$unit" | grep -qw "$v" || echo "a drop-in unsets the release's $v"
	done
done
`

// findLaterFiles reads the files that systemd lists after the unit's own, which may override a variable on
// purpose. Environment= cannot override one, since files take precedence; see systemd.exec(5).
const findLaterFiles = `setting='^[[:space:]]*EnvironmentFile[[:space:]]*='
if grep -q "$setting[[:space:]]*\$" "$unit"; then exit 0; fi
files=$(show EnvironmentFiles) || exit
case $files in
"${release%/*}"/*) ;;
*) echo "a drop-in has an empty EnvironmentFile=, which drops the release's environment and secrets"; exit 0 ;;
esac
printf '%s\n' "$files" | sed "1,$(grep -c "$setting" "$unit")d" | while read -r line; do
	IFS=
	for file in ${line%" (ignore_errors="*}; do
		[ -f "$file" ] || continue
		for v do
			if grep -q "^[[:space:]]*$v[[:space:]]*=" "$file"; then printf '%s\n' "a drop-in loads $file, which overrides the release's $v"; fi
		done
	done
done`

func (dropIns) Sample() (before, after string) { return "", "" }

func (d dropIns) Plan(got string) (tasks.Change, error) {
	command, variables, _ := strings.Cut(got, "\x00")
	err := &overriddenError{service: d.Service, found: command + variables}
	switch {
	case err.found == "":
		return tasks.Change{}, nil
	case d.GoingBack && command == "":
		return tasks.Change{Warning: warning.IgnoredSetting.Labelf("service %s: %v; a run without Release will refuse that", d.Service, err)}, nil
	}
	return tasks.Change{}, err
}

// Effects names the unit, so that any planned change on the host makes the result provisional.
func (d dropIns) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Unit.Of(d.Service + ".service")}
}

// overriddenError has the lines of [dropIns.Probe].
type overriddenError struct{ service, found string }

func (e *overriddenError) Error() string {
	lines := slices.Sorted(strings.SplitSeq(strings.TrimSpace(e.found), "\n"))
	return strings.Join(slices.Compact(lines), "; ") // a drop-in may be listed twice
}

// Hint implements [tasks.Hinter].
func (e *overriddenError) Hint() string {
	return fmt.Sprintf(`"systemctl cat %s" shows the drop-ins. Remove that setting or variable, and restart the service if it runs; `+
		"a task that does so must come before the service. To override something on purpose, move the drop-in's line to Unit", e.service)
}
