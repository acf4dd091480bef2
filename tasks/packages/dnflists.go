package packages

import (
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// ask returns a dnf query that runs in a mount namespace where all writes go to
// memory, because dnf writes logs, locks and caches even for queries. It
// fetches nothing. If a repository has no cached list yet, it prints "lists
// old" and retries without it. dnf exits non-zero after a simulated
// transaction.
func (dnf) ask(arguments sh.Script) sh.Script {
	return sh.Cmd("unshare", "-m", "sh", "-c", `mount -n -t tmpfs tmpfs /var/log && cd /var/log || exit
for dir in cache/dnf cache/libdnf5 lib/dnf; do
	[ ! -d "/var/$dir" ] || {
		mkdir -p "$dir/upper" "$dir/work" &&
		mount -n -t overlay -o "lowerdir=/var/$dir,upperdir=$dir/upper,workdir=$dir/work" overlay "/var/$dir"
	} || exit
done
ask() {
	said=$(dnf -C "$@" 2>errors) || case $said in *'Transaction Summary'*) ;; *) return 1 ;; esac
}
ask "$@" || { echo 'lists old' && ask '--setopt=*.skip_if_unavailable=True' "$@"; } || { cat errors >&2; exit 1; }
printf '%s\n' "$said"`, "sh") + " " + arguments
}

// dnfRepositories are the files that dnf and dnf 5 read repositories from.
const dnfRepositories = "/etc/dnf/dnf.conf /etc/yum.repos.d/*.repo /etc/distro.repos.d/*.repo /usr/share/dnf5/repos.d/*.repo"

// oldLists returns a test for lists older than age or than the repository
// files. A list's mtime is when dnf last checked it. Repositories that were
// never reached are ignored, since dnf may be configured to skip them. Without
// enabled repositories, nothing is stale.
func (dnf) oldLists(age time.Duration) sh.Script {
	return `{
	cached() { find /var/cache/dnf /var/cache/libdnf5 -name '*-primary.xml*' "$@" 2>/dev/null; }
	all=$(cached) new=$(cached -mmin -` + minutes(age) + `) old=
	ids=$(` + enabled(dnfRepositories) + `)
	[ -z "$ids" ] || { [ -n "$new" ] && [ -z "$(find /etc/yum.repos.d -name '*.repo' -newer "$(ls -t $new | head -n 1)")" ]; } || old=yes
	for id in $ids; do
		case $all in *"/$id"-????????????????/*) ;; *) continue ;; esac
		case $new in *"/$id"-????????????????/*) ;; *) old=yes ;; esac
	done
	[ -n "$old" ]
}`
}

// enabled prints the enabled repositories in the files that match a shell
// pattern.
func enabled(files sh.Script) sh.Script {
	return `cat ` + files + ` 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
` + disabledLine + ` { delete on[id] }
END { delete on["main"]; for (id in on) print id }'`
}

// offers lists only available upgrades.
func (d dnf) offers(s Set) sh.Script {
	return `newest=$(` + d.ask(`-q repoquery --upgrades --latest-limit=1 --qf '%{name}|%{evr}\n%{name}:%{arch}|%{evr}\n%{name}.%{arch}|%{evr}\n' $(printf '%s\n' "$@" | tr : .)`) + `) &&
{ printf '%s\n' "$newest"; if ` + d.oldLists(s.age()) + `; then echo 'lists old'; fi; } | sed '/^$/d' | sort -u`
}

// refresh updates stale lists. If a package or version is missing, it queries
// dnf again with fresh lists.
func (d dnf) refresh(specs []string, age time.Duration) sh.Script {
	if len(specs) == 0 {
		return "if " + d.oldLists(age) + "; then " + d.run(age) + " --refresh makecache >&2; fi"
	}
	offered := `found=$(` + d.run(age) + ` $refresh repoquery --qf '%{name} %{evr} %{arch}\n' ` + words(bare(specs)) + `) &&
	printf '%s\n' "$found" | ` + sh.Cmd("awk", "-v", "specs= "+strings.Join(specs, " ")+" ", `function offer(name,   i) {
	print name; print name "=" $2
	for (i in short) if (index(specs, " " name "=" short[i] " ")) print name "=" short[i]
}
NF == 3 { # a version may lack its epoch, its release, or both
	short[1] = short[2] = $2
	sub(/^[0-9]+:/, "", short[1]); sub(/-[^-]*$/, "", short[2])
	short[3] = short[1]; sub(/-[^-]*$/, "", short[3])
	offer($1); offer($1 "." $3); offer($1 ":" $3)
}`)
	return "refresh=\n" + refreshed(specs, d.oldLists(age), "\trefresh=--refresh", offered, d.instead())
}

func minutes(age time.Duration) sh.Script { return sh.Script(strconv.Itoa(int(age / time.Minute))) }
