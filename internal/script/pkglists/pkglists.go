// Package pkglists has the scripts with which probes ask package managers about their
// package lists, without changing the host.
package pkglists

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// A change that would only refresh package lists has one of these as its Found. A check for drift
// plans no such change, since lists grow old on every host.
const (
	Old = "judged by package lists that a run would refresh" // and by those, there is nothing else to do

	Unknown = "not checked: the package lists are old or missing"
)

// New is the Found of a change that such a check has planned from the output of [WithNew].
const New = "judged by new package lists, which a run would download"

// AskDNF returns a dnf query that runs in a mount namespace where all writes go to
// memory, because dnf writes logs, locks and caches even for queries. It
// fetches nothing. If a repository has no cached list yet, it prints "lists
// old" and retries without it. dnf exits non-zero after a simulated
// transaction.
func AskDNF(arguments sh.Script) sh.Script { return askDNF("dnf", arguments) }

// AskChosenDNF is like [AskDNF], for the program in $dnf.
func AskChosenDNF(arguments sh.Script) sh.Script { return "dnf=$dnf " + askDNF(`"$dnf"`, arguments) }

func askDNF(program string, arguments sh.Script) sh.Script {
	return sh.Cmd("unshare", "-m", "sh", "-c", `mount -n -t tmpfs tmpfs /var/log && cd /var/log || exit
for dir in cache/dnf cache/libdnf5 lib/dnf; do
	[ ! -d "/var/$dir" ] || {
		mkdir -p "$dir/upper" "$dir/work" &&
		mount -n -t overlay -o "lowerdir=/var/$dir,upperdir=$dir/upper,workdir=$dir/work" overlay "/var/$dir"
	} || exit
done
ask() {
	said=$(`+program+` -C "$@" 2>errors) || case $said in *'Transaction Summary'*) ;; *) return 1 ;; esac
}
ask "$@" || { echo 'lists old' && ask '--setopt=*.skip_if_unavailable=True' "$@"; } || { cat errors >&2; exit 1; }
printf '%s\n' "$said"`, "sh") + " " + arguments
}

// DNFRepositories are the files that dnf and dnf 5 read repositories from.
const DNFRepositories = "/etc/dnf/dnf.conf /etc/yum.repos.d/*.repo /etc/distro.repos.d/*.repo /usr/share/dnf5/repos.d/*.repo"

// OldDNF returns a test for lists older than age or than the repository
// files. A list's mtime is when dnf last checked it. Repositories that were
// never reached are ignored, since dnf may be configured to skip them. Without
// enabled repositories, nothing is stale.
func OldDNF(age time.Duration) sh.Script {
	return `{
	cached() { find /var/cache/dnf /var/cache/libdnf5 -name '*-primary.xml*' "$@" 2>/dev/null; }
	all=$(cached) new=$(cached -mmin -` + Minutes(age) + `) old=
	ids=$(` + Enabled(DNFRepositories) + `)
	[ -z "$ids" ] || { [ -n "$new" ] && [ -z "$(find /etc/yum.repos.d -name '*.repo' -newer "$(ls -t $new | head -n 1)")" ]; } || old=yes
	for id in $ids; do
		case $all in *"/$id"-????????????????/*) ;; *) continue ;; esac
		case $new in *"/$id"-????????????????/*) ;; *) old=yes ;; esac
	done
	[ -n "$old" ]
}`
}

// Enabled prints the enabled repositories in the files that match a shell
// pattern.
func Enabled(files sh.Script) sh.Script {
	return `cat ` + files + ` 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
` + DisabledLine + ` { delete on[id] }
END { delete on["main"]; for (id in on) print id }'`
}

// DisabledLine matches the line that disables a repository, in awk.
const DisabledLine sh.Script = `/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/`

// ZypperDone lists the zypper(8) exit statuses that mean success, including
// "restart needed" and "repository skipped".
var ZypperDone = []int{0, 102, 103, 106}

// AskZypper returns a zypper query with XML output. Even queries write logs,
// locks and caches and fetch new repositories, so it runs in namespaces that
// discard writes and have no network. The shell expands what, which follows
// the other arguments.
func AskZypper(what sh.Script, args ...string) sh.Script {
	const look = `mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"`
	return sh.Accept(sh.Cmd("unshare", append([]string{"-m", "-n", "sh", "-c", look, "sh"}, args...)...)+what, ZypperDone...)
}

// OldZypper returns a test that passes if there are no lists, one is older
// than age, or all are older than the repository files. An index's mtime is
// when it was last checked. Without enabled repositories, nothing is stale.
func OldZypper(age time.Duration) sh.Script {
	return `[ -n "$(` + Enabled("/etc/zypp/repos.d/*.repo") + `)" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -` + Minutes(age) + `)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}`
}

// Minutes returns an age as find(1) takes it.
func Minutes(age time.Duration) sh.Script { return sh.Script(strconv.Itoa(int(age / time.Minute))) }
