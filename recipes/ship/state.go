package ship

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/shipfact"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// state is what a host has of a service when the run starts.
type state struct {
	machine     string    // as uname -m prints it
	lacksCurl   bool      // an earlier task may still install it
	present     []string  // all releases, also failed and unfinished ones
	sameSecrets []string  // those whose secrets are the service's
	healthy     []release // those in the history, the latest first
	history     string    // the text of that file
	inUse       []string  // those of an unfinished unit, and of another process than the unit's
	updates     []string  // the markers of the rolling updates that earlier runs have not finished

	otherSecrets   bool // a release has secrets that are not the service's
	unfinished     bool // the installed unit is not that of the latest healthy release
	restartPending bool
	overridden     bool // a drop-in overrides the installed release
	otherProcess   bool // the process is not that of the installed unit
	down           bool // the installed unit is not active
	credentials    bool // the unit of a release has LoadCredential= or a similar setting
}

const historyHeader = "# Healthy releases, the latest first. Written by hrun, format 1.\n"

func historyText(names []string) string { return historyHeader + strings.Join(names, "\n") + "\n" }

// survey returns the state, if it is known yet. A listed host is a new one, and so is a simulated one at first.
func (s Service) survey(ctx context.Context, h *recipes.Host) (found state, known bool) {
	fact := facts.Fact[state]{Name: shipfact.Name(s.Name), Probe: s.probe(), Parse: s.parse}
	build := program.BuildOf(ctx)
	_, isGiven := build.Simulation.Facts[h.Name][fact.Name]
	if !isGiven && (build.Simulation.Active || build.Listing) {
		found.machine = "x86_64"
		if s.Release != "" {
			found.healthy = []release{{name: s.Release, unit: s.unit(s.Release)}}
		}
		return found, true
	}
	return fact.Of(h)
}

// probe prints lines that start with a keyword. The lines of a unit follow the line of its release.
func (s Service) probe() sh.Script {
	return `[ -d /run/systemd/system ] || { echo 'the host does not run systemd' >&2; exit 1; }
[ "$(id -u)" = 0 ] || { echo 'shipping a service needs root: set ansible_become' >&2; exit 1; }
echo "machine $(uname -m)"
command -v curl >/dev/null || echo no-curl
` + s.findConflicts() + s.readHistory() + `[ -z "$history" ] || printf '%s\n' "$history" | sed 's/^/history /' || exit
` + s.findUnfinished() + s.findOverrides() + `set +f
` + s.findPending() + `for d in ` + sh.Word(s.releasesDir()) + `/*; do
	case ${d##*/} in *[!0-9a-f-]*) continue ;; esac
	echo "release ${d##*/}"
	if ` + s.hasSecrets() + `; then echo same; fi
	if [ -f "$d` + secretsFile + `" ]; then echo secrets; fi
	if [ -f "$d` + unitFile + `" ]; then sed 's/^/unit /' "$d` + unitFile + `" && echo || exit; fi
done`
}

// findUnfinished compares the installed unit with the history, which must be in $history, and with the process.
func (s Service) findUnfinished() sh.Script {
	releases := sh.Word(s.releasesDir())
	return `installed=` + sh.Word("/etc/systemd/system/"+s.unitName()) + `
if [ -f "$installed" ]; then
	latest=` + releases + `/$(printf '%s\n' "$history" | sed -n 2p)` + unitFile + `
	[ -f "$latest" ] && [ "$(cat "$latest")" = "$(cat "$installed")" ] ||
		echo unfinished $(sed -n 's|^WorkingDirectory=.*/releases/\([0-9a-f-]*\)/.*|\1|p' "$installed")
	cwd=$(readlink "/proc/$(systemctl show --value -p MainPID ` + sh.Word(s.unitName()) + `)/cwd")
	case $cwd in ` + releases + `/*)
		running=${cwd#` + releases + `/}
		grep -qF "/releases/${running%%/*}/" "$installed" || echo "other-process ${running%%/*}" ;;
	esac
	systemctl is-active --quiet ` + sh.Word(s.unitName()) + ` || echo down
fi
`
}

// findPending prints the pending updates, and whether the restart is pending. It must follow "set +f".
func (s Service) findPending() sh.Script {
	const markers = `"$hrun_state"/owed/`
	return `for f in ` + markers + sh.Word(program.UpdateMarker("").File()) + `*; do [ ! -e "$f" ] || echo "update ${f##*/}"; done
[ ! -e ` + markers + sh.Word(program.Marker{Name: s.restartName()}.File()) + ` ] || echo restart-pending
`
}

// readHistory sets $history.
func (s Service) readHistory() sh.Script {
	path := sh.Word(s.historyFile())
	return "history=\n[ ! -e " + path + " ] || history=$(cat " + path + ") || exit\n"
}

// hasSecrets tests whether the release in $d has the service's secrets. The host compares them, so that no
// fact holds their digest.
func (s Service) hasSecrets() sh.Script {
	if len(s.SecretEnvironment) == 0 {
		return "true"
	}
	return sh.Group(`[ -f "$d` + secretsFile + `" ] && [ "$(sha256sum <"$d` + secretsFile + `")" = ` + sh.Word(s.secretsSum()+"  -") + ` ]`)
}

func (s Service) secretsSum() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(s.secrets().Reveal())))
}

func (s Service) parse(printed string) (found state, err error) {
	units := map[string]string{}
	var name string
	for line := range strings.SplitSeq(printed, "\n") {
		keyword, value, _ := strings.Cut(line, " ")
		switch keyword {
		case "machine":
			found.machine = value
		case "no-curl":
			found.lacksCurl = true
		case "unfinished":
			found.unfinished = true
			found.inUse = append(found.inUse, value)
		case "overridden":
			found.overridden = true
		case "update":
			found.updates = append(found.updates, value)
		case "restart-pending":
			found.restartPending = true
		case "other-process":
			found.otherProcess = true
			found.inUse = append(found.inUse, value)
		case "down":
			found.down = true
		case "conflict":
			return found, errors.New(value)
		case "history":
			found.history += value + "\n"
		case "release":
			name = value
			if releaseName().MatchString(name) {
				found.present = append(found.present, name)
			}
		case "same":
			if value == "" || value == s.secretsSum() { // only a simulated host prints the sum
				found.sameSecrets = append(found.sameSecrets, name)
			}
		case "secrets":
			if len(s.SecretEnvironment) == 0 || !slices.Contains(found.sameSecrets, name) {
				found.otherSecrets = true
			}
		case "unit":
			units[name] += value + "\n"
			setting, _, _ := strings.Cut(value, "=")
			found.credentials = found.credentials || strings.Contains(setting, "Credential")
		}
	}
	names, isKnown := strings.CutPrefix(found.history, historyHeader)
	if !isKnown && found.history != "" {
		return found, fmt.Errorf("%s is not a list of releases that this version of hrun can read", s.historyFile())
	}
	for name := range strings.FieldsSeq(names) {
		if units[name] != "" {
			found.healthy = append(found.healthy, release{name: name, unit: units[name]})
		}
	}
	if _, has := found.kept(s.Release); s.Release != "" && !has {
		return found, fmt.Errorf("the host has no healthy release %s; it has %s", s.Release, cmp.Or(strings.Join(found.healthyNames(), ", "), "none"))
	}
	return found, nil
}

// kept returns the latest healthy release with a name or a digest.
func (s state) kept(wanted string) (release, bool) {
	for _, r := range s.healthy {
		if r.name == wanted || strings.HasPrefix(r.name, wanted+"-") {
			return r, true
		}
	}
	return release{}, false
}

// nameFor returns the release that has the digest and the service's secrets, or else a new name.
func (s state) nameFor(digest string) string {
	highest := 0
	for _, name := range s.present {
		suffix, matches := strings.CutPrefix(name, digest+"-")
		if !matches {
			continue
		}
		if slices.Contains(s.sameSecrets, name) {
			return name
		}
		number, _ := strconv.Atoi(suffix) // see releaseName
		highest = max(highest, number)
	}
	return digest + "-" + strconv.Itoa(highest+1)
}

func (s state) healthyNames() (names []string) {
	for _, r := range s.healthy {
		names = append(names, r.name)
	}
	return names
}

// historyWith returns the releases to keep once the latest one is healthy.
func (s state) historyWith(latest string, keep int) []string {
	others := slices.DeleteFunc(s.healthyNames(), func(name string) bool { return name == latest })
	return append([]string{latest}, others[:min(keep-1, len(others))]...)
}
