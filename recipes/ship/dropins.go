package ship

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// findEnvironmentOverrides prints a line for each way in which a drop-in keeps a variable of the release from
// the process. Environment= cannot, since files take precedence; see systemd.exec(5).
//
// It runs in a task rather than as a fact, so that it sees the drop-ins that earlier tasks write or repair.
func (r rollout) findEnvironmentOverrides() sh.Script {
	names := slices.Concat(slices.Sorted(maps.Keys(r.Environment)), slices.Sorted(maps.Keys(r.SecretEnvironment)))
	if r.Release != "" || len(names) == 0 { // going back must work in an emergency
		return ":"
	}
	return "name=" + sh.Word(r.Name) + "\n" + sh.Cmd("set", append([]string{"--"}, names...)...) + "\n" + forEachDropIn(`[ -f "$f" ] || continue
	{ cat "$f"; printf '\n\n'; } | tr '\t' ' ' | sed -n -e '/^ *[#;]/d' -e :more -e '/\\$/{' -e N -e 's/\\\n/ /' -e 'b more' -e '}' \
		-e 's/[[:space:]]*$//' -e "s/%[Np]/$name/g; s/%n/$name.service/g; s,%E,/etc,g" \
		-e 's/^[[:space:]]*\([A-Za-z]*\)[[:space:]]*=/\1 /p' | while read -r setting value; do
		case $setting:$value in
		EnvironmentFile:) printf '%s\n' "$f has an empty EnvironmentFile=, which drops the release's environment and secrets" ;;
		EnvironmentFile:*)
			(IFS=; for file in ${value#-}; do
				[ -f "$file" ] || continue
				for v do
					if grep -q "^[[:space:]]*$v[[:space:]]*=" "$file"; then printf '%s\n' "$f loads $file, which overrides the release's $v"; fi
				done
			done) ;;
		UnsetEnvironment:*)
			for v do
				case " $value " in *[\ \"\']"$v"[\ \"\']*) printf '%s\n' "$f unsets the release's $v" ;; esac
			done ;;
		esac
	done`)
}

// overriddenError has the lines of [rollout.findEnvironmentOverrides].
type overriddenError struct{ found string }

func (e *overriddenError) Error() string {
	lines := slices.Sorted(strings.SplitSeq(strings.TrimSpace(e.found), "\n"))
	return strings.Join(slices.Compact(lines), "; ") // a drop-in may be listed twice
}

// Hint implements [tasks.Hinter].
func (*overriddenError) Hint() string {
	return "remove that setting or variable, and restart the service if it runs; a task that does so must come before the service. " +
		"To override a variable on purpose, move the drop-in's line to Unit"
}
