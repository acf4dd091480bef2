package packages

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// askZypper returns a zypper query with XML output. Even queries write logs,
// locks and caches and fetch new repositories, so it runs in namespaces that
// discard writes and have no network.
func askZypper(args ...string) sh.Script { return askZypperAbout("", args...) }

// askZypperAbout is like askZypper, with extra arguments that the shell
// expands.
func askZypperAbout(what sh.Script, args ...string) sh.Script {
	const look = `mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"`
	return sh.Accept(sh.Cmd("unshare", append([]string{"-m", "-n", "sh", "-c", look, "sh"}, args...)...)+what, zypperDone...)
}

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
if ` + oldZypperLists(s.age()) + `; then echo 'lists old'; fi`
}

// oldZypperLists returns a test that passes if there are no lists, one is older
// than age, or all are older than the repository files. An index's mtime is
// when it was last checked. Without enabled repositories, nothing is stale.
func oldZypperLists(age time.Duration) sh.Script {
	return `[ -n "$(` + enabled("/etc/zypp/repos.d/*.repo") + `)" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -` + minutes(age) + `)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}`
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
	offered := `found=$(` + sh.Accept(search, append([]int{nothing}, zypperDone...)...) + `) &&
	printf '%s\n' "$found" | ` + sh.Cmd("awk", xml+`/^solvable / {
	name = attribute("name"); version = "=" attribute("edition"); arch = attribute("arch")
	print name; print name version
	print name ":" arch; print name ":" arch version
	print name "." arch; print name "." arch version
}`)
	return refreshed(specs, oldZypperLists(age), fetchZypper, offered, insteadZypper)
}

// insteadZypper asks for what provides the package, and else for what has replaced it.
var insteadZypper = `others() {
	` + askZypperAbout(` "--$1" -- "$name"`, "search", "--match-exact", "--type", "package") + ` |
	` + sh.Cmd("awk", xml+`/^solvable / { print attribute("name") }`) + ` | sort -u | xargs
}
provide=$(others provides)
case " $provide " in
'  ')
	replace=$(others obsoletes)
	[ -z "$replace" ] || echo "use its replacement: $replace"
	[ -n "$(` + enabled("/etc/zypp/repos.d/*.repo") + `)" ] || echo "zypper has no enabled repository" ;;
*" $name "*) ;;
*) echo "use a package that provides it: $provide" ;;
esac`
