package packages

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dnf is the package manager of Fedora, RHEL and its derivatives.
type dnf struct{}

// dnfLocks are rpm's lock files, in the old and new database locations.
var dnfLocks = []string{"/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock"}

func (dnf) await(timeout time.Duration) sh.Script {
	return sh.Group(installer.Await(dnfLocks, "/var/cache/dnf/*_lock.pid /var/lib/dnf/*_lock.pid", timeout))
}

// present looks for the database, because rpm would make an empty one, and for
// dnf, because a host may have only yum or microdnf.
func (dnf) present() sh.Script { return rpmDatabase + " && command -v dnf >/dev/null" }

// rpmDatabase tests whether the host has an rpm database.
const rpmDatabase = "{ [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }"

// list uses rpm -qa, because rpm -q has the same exit status for a missing
// package and a broken database. It matches names only, so architectures are
// stripped.
func (d dnf) list() sh.Script {
	return `found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi`
}

// transaction checks that all packages are available before it changes
// anything.
func (d dnf) transaction(s Set, c changes) sh.Script {
	do := []sh.Script{d.await(s.LockTimeout)}
	more := slices.Concat(c.install, c.upgrade)
	if len(s.DNF.Repositories) > 0 && len(c.missing) > 0 {
		do = append(do, sh.Group(d.enable(s, c.missing)))
	}
	if len(more) > 0 {
		do = append(do, sh.Group(d.refresh(c.sought(), s.age())))
	}
	if len(c.remove) > 0 {
		do = append(do, d.change(d.run(s.age())+" "+d.removal(c)))
	}
	if len(more) > 0 {
		do = append(do, d.change(d.run(s.age())+" "+d.installation(s, c)), sh.Group(d.replaced(more)))
	}
	return sh.Lines(do...)
}

// removal and installation return dnf's arguments.
func (d dnf) removal(c changes) sh.Script {
	return "remove --setopt=clean_requirements_on_remove=False " + d.specs(c.remove)
}

func (d dnf) installation(s Set, c changes) sh.Script {
	weak := map[bool]sh.Script{true: "True", false: "False"}[s.Recommends]
	return "install --best --setopt=install_weak_deps=" + weak + " " + d.specs(slices.Concat(c.install, c.upgrade))
}

// run returns the start of a non-interactive dnf command that refreshes lists
// older than age. It fails instead of blocking if another process takes the
// lock first.
func (dnf) run(age time.Duration) sh.Script {
	return sh.Cmd("dnf", "-y", "-q", "--setopt=exit_on_lock=True", "--setopt=*.metadata_expire="+strconv.Itoa(int(age/time.Second)))
}

// change runs a command that changes packages.
//
// If a repository's packages cannot be verified, dnf buries the cause in a dump
// of its settings, including passwords. A short message replaces that dump.
func (dnf) change(command sh.Script) sh.Script {
	return keepFiles(`{ ` + command + `; printf '\nstatus %s\n' $?; } 2>&1 | awk '
BEGIN { status = 1 }
/^$/ { next }
/^status [0-9]+$/ { status = $2; next }
/^Problem repository:/ { repository = $3 }
repository == "" { print; fflush() }
END {
	if (repository != "") print "the repository " repository " has no key to verify its packages with: give it a gpgkey"
	exit status
}' >&2`)
}

// keepFiles wraps a command that changes rpm packages.
//
// rpm may move aside a configuration file that was written before its package
// was installed. keepFiles swaps it back, like dpkg's confold. A file replaced
// by an upgrade is not restored: its service has restarted with it, so the task
// that manages the file must see the difference and restart it again.
func keepFiles(command sh.Script) sh.Script {
	return sh.Group(`before=$(mktemp) || exit
` + command + `
status=$?
find /etc -name '*.rpmorig' -cnewer "$before" | while read -r old; do
	new=${old%.rpmorig}
	[ ! -f "$new" ] || { mv -f "$new" "$new.rpmnew" && mv "$old" "$new" && echo "kept $new; the packaged version is $new.rpmnew" >&2; }
done
rm -f "$before"
[ "$status" = 0 ] || exit "$status"`)
}

// replaced fails if dnf installed a package that obsoletes the requested one.
func (d dnf) replaced(specs []string) sh.Script {
	return `for name in ` + words(d.names(specs)) + `; do
	rpm -q "$name" >/dev/null || {
		echo "dnf does not install $name, because another package has replaced it: name $(rpm -q --qf '%{NAME}\n' --whatobsoletes "$name" | xargs) instead" >&2
		exit 1
	}
done`
}

// names returns the names without versions, as rpm writes them: name.architecture.
func (dnf) names(specs []string) []string {
	names := unversioned(specs)
	for i, name := range names {
		names[i] = strings.Replace(name, ":", ".", 1)
	}
	return names
}

// specs returns names the way dnf writes them: name-version.architecture.
func (dnf) specs(names []string) sh.Script {
	specs := make([]string, len(names))
	for i, spec := range names {
		n, v, exact := strings.Cut(spec, "=")
		n, arch, foreign := strings.Cut(n, ":")
		if exact {
			n += "-" + v
		}
		if foreign {
			n += "." + arch
		}
		specs[i] = n
	}
	return words(specs)
}

// hold returns nothing: dnf leaves that to a plugin.
func (dnf) hold([]string, bool) sh.Script { return "" }

// rpmVersion reports whether version is matches want. As in dnf and rpm, want
// may omit the epoch or the release.
func rpmVersion(is, want string) bool {
	if _, rest, epoch := strings.Cut(is, ":"); epoch && !strings.Contains(want, ":") {
		is = rest
	}
	return is == want || !strings.Contains(want, "-") && strings.HasPrefix(is, want+"-")
}
