package packages

import (
	"time"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// askZypper returns a read-only query with XML output.
func askZypper(args ...string) sh.Script { return pkglists.AskZypper("", args...) }

// xml is an awk(1) preamble that makes each XML element a record, and defines
// attribute to read its attributes.
const xml = `BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
`

// offers lists only installable upgrades.
func (zypper) offers(s Set) sh.Script {
	return `updates=$(` + askZypper("list-updates") + `) &&
printf '%s\n' "$updates" | ` + sh.Cmd("awk", xml+`BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
/^update / && attribute("name") in asked { print attribute("name") "|" attribute("edition") }`) + ` "$@" &&
if ` + pkglists.OldZypper(s.age()) + `; then echo 'lists old'; fi`
}

// fetchZypper updates and touches the lists. zypper truncates their mtime to
// seconds, so they could seem older than a repository file written in the same
// second.
var fetchZypper = `	if zypper --quiet --non-interactive refresh >&2; then
		find /var/cache/zypp/raw -name repomd.xml -exec touch {} +
	else
		` + unfetched("zypper refresh") + `
	fi`

// refreshZypper fetches the lists if they are old or lack one of the packages.
func refreshZypper(specs []string, age time.Duration) sh.Script {
	const nothing = 104
	search := sh.Cmd("zypper", append([]string{
		"--quiet", "--non-interactive", "--no-refresh", "--xmlout",
		"search", "--match-exact", "--case-sensitive", "--details", "--type", "package", "--",
	}, bare(specs)...)...)
	offered := `found=$(` + sh.Accept(search, append([]int{nothing}, pkglists.ZypperDone...)...) + `) &&
	printf '%s\n' "$found" | ` + sh.Cmd("awk", xml+`/^solvable / {
	name = attribute("name"); version = "=" attribute("edition"); arch = attribute("arch")
	print name; print name version
	print name ":" arch; print name ":" arch version
	print name "." arch; print name "." arch version
}`)
	return refreshed(specs, pkglists.OldZypper(age), fetchZypper, offered, insteadZypper)
}

// insteadZypper asks for what provides the package, and else for what has replaced it.
var insteadZypper = `others() {
	` + pkglists.AskZypper(` "--$1" -- "$name"`, "search", "--match-exact", "--type", "package") + ` |
	` + sh.Cmd("awk", xml+`/^solvable / { print attribute("name") }`) + ` | sort -u | xargs
}
provide=$(others provides)
case " $provide " in
'  ')
	replace=$(others obsoletes)
	[ -z "$replace" ] || echo "use its replacement: $replace"
	[ -n "$(` + pkglists.Enabled("/etc/zypp/repos.d/*.repo") + `)" ] || echo "zypper has no enabled repository" ;;
*" $name "*) ;;
*) echo "use a package that provides it: $provide" ;;
esac`
