package packages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Available checks that the packages in a set's Names are installed or in a
// repository, so that a recipe can fail before it changes anything. It never changes
// the host. It checks neither versions nor dependencies, and with package managers
// other than apt and dnf it always passes.
//
// If the host's package lists lack a package, the probe downloads new lists to a
// temporary directory. If that fails, the task only warns.
type Available struct {
	Set Set
}

var (
	_ tasks.Task       = Available{}
	_ tasks.Sampler    = Available{}
	_ tasks.Questioner = Available{}
)

// String returns "all packages are available".
func (Available) String() string { return "all packages are available" }

// Validate checks the set.
func (a Available) Validate() error { return a.wanted().Validate() }

// wanted returns the part of the set that is checked.
func (a Available) wanted() Set {
	return Set{Names: a.Set.Names, DNF: a.Set.DNF, Manager: a.Set.Manager}
}

// Probe prints nothing if all packages are available. Otherwise it prints some of the lines "enable
// REPOSITORY", "unreachable REPOSITORY", "lacks MANAGER NAME..." and "unknown NAME...".
func (a Available) Probe() sh.Script {
	s := a.wanted()
	script := owner()
	if s.Manager != "" {
		script = "manager=" + sh.Word(string(s.Manager))
	}
	return script + "\n" + sh.Cmd("set", append([]string{"--"}, s.askedOf(DNF)...)...) + `
case $manager in
apt)
	listed=$(` + apt{}.list() + `) || exit
` + aptOffered + ` ;;
dnf)
	listed=$(` + dnf{}.list() + `) || exit
` + s.DNF.spare() + "\n" + dnfOffered() + ` ;;
*) exit 0 ;;
esac
` + a.missing("listed") + `
strike() {
	offered=$("$@") || return
	left=
	for name in $missing; do
		case " $(echo $offered) " in *" $name "*) ;; *) left="$left $name" ;; esac
	done
	missing=$left
}
[ -z "$missing" ] || strike cached
[ -n "$missing" ] || exit 0
lists=$(mktemp -d /var/tmp/hrun-lists.XXXXXX) || exit
trap 'rm -rf "$lists"' EXIT
trap 'exit 1' HUP INT TERM
strike fresh || { echo "unknown$missing"; exit 0; }
if [ -n "$missing" ] && [ -n "$spare" ]; then
	before=$missing
	strike fresh "--enablerepo=$spare" || echo "unreachable $spare"
	[ "$missing" = "$before" ] || echo "enable $spare"
fi
[ -z "$missing" ] || echo "lacks $manager$missing"`
}

// aptOffered defines the functions "cached" and "fresh", which print the packages of
// $missing that the host's lists, or new lists in $lists, offer.
var aptOffered = `spare=
cached() {
	policy=$(TMPDIR=/dev/shm ` + sh.Cmd("apt-cache", readOnly...) + ` "$@" policy -- $missing) &&
	printf '%s\n' "$policy" | awk '/^[^ ]/ { name = $1; sub(/:.*/, "", name) } /^  Candidate: [^(]/ { print name }'
}
fresh() {
	` + pkglists.UpdateCopy(`"$lists"`) + ` &&
	cached -o "Dir::State::lists=$lists/apt"
}`

// dnfOffered is like [aptOffered].
func dnfOffered() sh.Script {
	const query = `-q repoquery --qf '%{name}\n' $missing`
	return `cached() { ` + pkglists.AskDNF(query) + `; }
fresh() {
	dnf -y "--setopt=cachedir=$lists" "--setopt=system_cachedir=$lists" "--setopt=logdir=$lists" "--setopt=persistdir=$lists" "$@" ` + query + `
}`
}

// missing sets $missing to the packages that have to be installed, given $manager
// and the variable that has its list of packages. It starts no process.
func (a Available) missing(list sh.Script) sh.Script {
	var onAPT, onDNF sh.Script
	for _, spec := range a.Set.Names {
		choices := bare([]string{spec})
		onAPT += sh.Cmd("packages_need", choices...) + "; "
		if others, replaced := a.Set.DNF.Instead[spec]; replaced {
			choices = bare(others)
		}
		if len(choices) > 0 {
			onDNF += sh.Cmd("packages_need", choices...) + "; "
		}
	}
	for _, n := range bare(a.Set.DNF.Extra) {
		onDNF += sh.Cmd("packages_need", n) + "; "
	}
	return `missing= installed_names=' '
for line in $` + list + `; do
	case $line in *'|'*'|installed|'*) installed_names="$installed_names${line%%|*} " ;; esac
done
packages_need() {
	for name; do
		case $installed_names in *" $name "*) return 0 ;; esac
	done
	missing="$missing $1"
}
case $manager in
apt) ` + onAPT + `;;
dnf) ` + onDNF + `;;
esac`
}

// Question shares the query of the sets, and answers if everything is installed.
func (a Available) Question() tasks.Question {
	q := a.wanted().Question()
	if q.Answer != "" {
		q.Probe = a.Probe()
		q.Answer = `eval "own_lines=\$listed$1"
` + a.missing("own_lines") + `
[ -z "$missing" ]`
	}
	return q
}

// Plan has no steps. It fails if no repository has a package.
func (a Available) Plan(got string) (c tasks.Change, err error) {
	hint := ""
	for line := range strings.Lines(got) {
		switch kind, rest, _ := strings.Cut(strings.TrimSpace(line), " "); kind {
		case "enable":
			c.Warning = warning.RepositoryEnabled.Label("hrun enables the repository " + rest + ", because no enabled repository has all packages")
		case "unknown":
			c.Warning = warning.PackageLists.Label("the package lists could not be downloaded, so these packages may not be available: " + rest)
		case "unreachable":
			hint = "; the disabled repository " + rest + " could not be read"
		case "lacks":
			manager, names, _ := strings.Cut(rest, " ")
			if hint == "" && Manager(manager) == DNF && slices.ContainsFunc(strings.Fields(names), clusterPackage().MatchString) {
				hint = "; cluster packages are in the High Availability repository, which on RHEL needs a subscription"
			}
			return tasks.Change{}, fmt.Errorf("no repository of %s has %s%s", manager, strings.ReplaceAll(names, " ", ", "), hint)
		default:
			return c, fmt.Errorf("the probe printed %q", line)
		}
	}
	return c, nil
}

// Sample simulates a host that can install everything.
func (Available) Sample() (before, after string) { return "", "" }
