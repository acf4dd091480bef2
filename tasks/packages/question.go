package packages

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Question implements [tasks.Questioner]: the packages of all sets are listed at
// once. A set with Latest, or with a name that has an architecture, has none.
func (s Set) Question() tasks.Question {
	names := strings.Join(s.askedOf(DNF), " ")
	if s.Validate() != nil || names == "" || len(s.Latest) > 0 || strings.Contains(names, ":") {
		return tasks.Question{}
	}
	answer := `packages_of "$1" ` + sh.Word(names)
	if common := strings.Join(s.asked(), " "); common != names {
		answer = `if [ "$manager" = dnf ]; then ` + answer + `; else packages_of "$1" ` + sh.Word(common) + "; fi"
	}
	return tasks.Question{Probe: s.Probe(), Query: query(s.Manager), Subject: names, Answer: answer}
}

// query lists the packages of all subjects in $listed, and those of subject N in $listedN. An empty
// manager means the host's.
func query(m Manager) sh.Script {
	script := owner()
	if m != "" {
		script = "manager=" + sh.Word(string(m))
	}
	script += `
names=' '
for name in $*; do
	case $names in *" $name "*) ;; *) names="$names$name " ;; esac
done
case $manager in
`
	for _, m := range owners {
		script += sh.Script(m) + ") packages_list() " + sh.Group(managers[m].list()) + " ;;\n"
	}
	return script + `*) return 1 ;;
esac
listed=$(packages_list $names) || return
` + hosttask.DivideByName("listed", `NF < 4 ? $2 : $1`) + "\n" + packagesOf
}

// packagesOf defines "packages_of N NAMES", which prints the lines of $listedN that
// are about these packages. It fails for names that the manager may list
// differently: dpkg ignores case, and to rpm a dot may start an architecture. It also fails if one has a marker.
const packagesOf = `packages_of() {
	case $manager:$2 in apt:*[A-Z]*|dnf:*.*|zypper:*.*) return 1 ;; esac
	if [ -d ` + markers + ` ]; then
		IFS=' '
		for name in $2; do [ ! -e ` + markers + `/"$name" ] || return 1; done
	fi
	echo "$manager"
	eval "own_lines=\$listed$1"
	set -f; IFS='
'
	for line in $own_lines; do
		case $line in *'|'*'|'*'|'*) entry=$line ;; *) entry=${line#automatic?} ;; esac
		case " $2 " in *" ${entry%%|*} "*) printf '%s\n' "$line" ;; esac
	done
}`
