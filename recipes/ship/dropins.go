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
// It asks systemd-analyze, which reads the files as they are now. The running systemd may need a reload first,
// and that is a change, for which a rolling update would drain the host. Nor does it look at the process:
// a wrapper may change its variables, and wrong values would have done their harm by then.
type dropIns struct {
	Service   string
	GoingBack bool // must work in an emergency, so a variable only gets a warning

	release   string   `definition:"-" digest:"-"` // its directory
	variables []string `definition:"-" digest:"-"`
}

func (r rollout) dropIns() dropIns {
	names := slices.Concat(slices.Sorted(maps.Keys(r.Environment)), slices.Sorted(maps.Keys(r.SecretEnvironment)))
	return dropIns{Service: r.Name, GoingBack: r.Release != "", release: r.dir(r.to.name), variables: names}
}

func (d dropIns) String() string { return "drop-ins of " + d.Service }

// Probe prints a line for each override of the command and, after a NUL, for each of a variable.
func (d dropIns) Probe() sh.Script {
	return "name=" + sh.Word(d.Service+".service") + " release=" + sh.Word(d.release) + "\n" +
		dumpUnit + findCommand + d.listVariables() + findUnset + findLaterFiles
}

// dumpUnit defines "setting", which prints the values of a setting, one on each line. It loads the drop-ins with
// a stub, since the unit may not be installed yet, and may itself override a variable on purpose. Loading
// touches a file in /run/systemd, so it is left out unless the service may have a drop-in.
const dumpUnit = `set +f
loaded=$(systemctl show --value -p DropInPaths "$name") || exit
dump=$(
	found=$loaded
	for dir in /etc/systemd/system* /run/systemd/system* /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system; do
		for f in "$dir/$name".d/*.conf "$dir"/service.d/*.conf "$dir/${name%%-*}"*-.service.d/*.conf; do [ ! -f "$f" ] || found=yes; done
	done
	[ -n "$found" ] || exit 0
	stub=$(mktemp -d) || exit
	trap 'rm -rf "$stub"' EXIT
	printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' ExecStart=/bin/true EnvironmentFile=/release >"$stub/$name"
	SYSTEMD_LOG_LEVEL=debug SYSTEMD_LOG_TARGET=null systemd-analyze verify --man=no "$stub/$name" 2>/dev/null
)
setting() { printf '%s\n' "$dump" | sed -n "s/^[[:space:]]*$1: //p"; }
`

// untested follows the NUL if there are drop-ins, but no dump.
const untested = "untested\n"

// findCommand also looks elsewhere for drop-ins, since there is no dump if one makes the unit invalid.
const findCommand = `exists=
for f in "/etc/systemd/system/$name.d"/*.conf $loaded $(setting 'DropIn Path'); do
	[ -f "$f" ] || continue
	exists=yes
	if grep -Eq '^[[:space:]]*(ExecStart|WorkingDirectory)[[:space:]]*=' "$f"; then
		printf '%s\n' "$f sets ExecStart or WorkingDirectory, which overrides every release"
	fi
done
printf '\0'
[ -n "$exists" ] || exit 0
`

// listVariables puts the release's assignments in $shipped, and their names in the arguments.
func (d dropIns) listVariables() sh.Script {
	names := sh.Cmd("set", append([]string{"--"}, d.variables...)...)
	if d.GoingBack { // the dot skips the last line of a value that ends with "="
		names = `set -- $(printf '%s\n' "$shipped" | sed -n 's/^\([A-Za-z_][A-Za-z0-9_]*\)="..*/\1/p')`
	}
	return `shipped=$(echo; cat "$release` + environmentFile + `" "$release` + secretsFile + `" 2>/dev/null; echo .)
` + names + `
[ $# != 0 ] || exit 0
[ -n "$(setting 'DropIn Path')" ] || { printf %s ` + sh.Word(untested) + `; exit 0; }
`
}

// findUnset also compares values, since an entry with one only unsets a variable that has this value.
const findUnset = `setting UnsetEnvironment | while IFS= read -r entry; do
	for v do
		case $entry in
		"$v") ;;
		"$v"=*) case $shipped in *"
$v=\"${entry#*=}\"
"*) ;; *) continue ;; esac ;;
		*) continue ;;
		esac
		echo "a drop-in unsets the release's $v"
	done
done
`

// findLaterFiles reads the files that follow the stub's. Environment= cannot override a variable, since files
// take precedence; see systemd.exec(5).
const findLaterFiles = `if [ "$(setting EnvironmentFile | sed -n 1p)" != /release ]; then
	echo "a drop-in has an empty EnvironmentFile=, which drops the release's environment and secrets"
	exit 0
fi
setting EnvironmentFile | sed 1d | while IFS= read -r pattern; do
	IFS=
	for file in ${pattern#-}; do
		[ -f "$file" ] || continue
		for v do
			if grep -q "^[[:space:]]*$v[[:space:]]*=" "$file"; then printf '%s\n' "a drop-in loads $file, which overrides the release's $v"; fi
		done
	done
done`

// findOverrides prints "overridden" if a restart would not give the installed release its own command and variables.
func (s Service) findOverrides() sh.Script {
	installed := dropIns{Service: s.Name, GoingBack: true, release: s.currentLink() + "/.."}
	return "if " + sh.Subshell(installed.Probe()) + ` | tr -d '\0' | grep -qvx ` + sh.Word(strings.TrimSpace(untested)) + "; then echo overridden; fi\n"
}

func (dropIns) Sample() (before, after string) { return "", "" }

func (d dropIns) Plan(got string) (tasks.Change, error) {
	command, variables, _ := strings.Cut(got, "\x00")
	variables, isUntested := strings.CutPrefix(variables, untested)
	err := &overriddenError{service: d.Service, found: command + variables}
	switch {
	case err.found == "" && isUntested:
		return tasks.Change{Warning: warning.IgnoredSetting.Labelf("service %s: a drop-in may override the release's variables; "+
			"hrun cannot tell, since systemd-analyze is missing or cannot load the drop-ins", d.Service)}, nil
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
