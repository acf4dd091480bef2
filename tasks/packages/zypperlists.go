package packages

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// askZypper returns the command that has zypper answer in XML. It writes logs,
// locks and caches whatever it is asked, and fetches the lists of new
// repositories: so it gets namespaces in which that goes elsewhere, and no
// network.
func askZypper(args ...string) sh.Script { return askZypperAbout("", args...) }

// askZypperAbout has what the shell makes of a script as further arguments.
func askZypperAbout(what sh.Script, args ...string) sh.Script {
	const look = `mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"`
	return sh.Accept(sh.Cmd("unshare", append([]string{"-m", "-n", "sh", "-c", look, "sh"}, args...)...)+what, zypperDone...)
}

// xml begins a program of awk(1) for which a record is an element of XML, and
// attribute returns one of its attributes.
const xml = `BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
`

// offers lists only what is newer than what is installed, as far as it can be
// installed.
func (zypper) offers(s Set) sh.Script {
	return `updates=$(` + askZypper("list-updates") + `) &&
printf '%s\n' "$updates" | ` + sh.Cmd("awk", xml+`BEGIN { for (i = 1; i < ARGC; i++) { asked[ARGV[i]] = 1; ARGV[i] = "" } }
/^update / && attribute("name") in asked { print attribute("name") "|" attribute("edition") }`) + ` "$@" &&
if ` + oldZypperLists(s.age()) + `; then echo 'lists old'; fi`
}

// oldZypperLists returns the test whether there is no list of packages, or one is
// older than that, or all are older than the repositories. The time of an index is when
// it was last compared with its repository. If no repository is in use, nothing can be
// old.
func oldZypperLists(age time.Duration) sh.Script {
	return `[ -n "$(` + enabled("/etc/zypp/repos.d/*.repo") + `)" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -` + minutes(age) + `)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}`
}

// fetchZypper fetches the lists. zypper sets the time of an index only to the
// second, which can be before that of a repository that was written in the same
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
