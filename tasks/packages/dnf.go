package packages

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// dnf is the package manager of Fedora, and of Red Hat Enterprise Linux and
// what is made from it.
type dnf struct{}

// dnfLocks are what rpm locks, in the old place of its database and the new.
var dnfLocks = []string{"/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock"}

func (dnf) await(timeout time.Duration) sh.Script {
	return sh.Group(await(dnfLocks, "/var/cache/dnf/*_lock.pid /var/lib/dnf/*_lock.pid", timeout))
}

// present looks for the database, because rpm would make an empty one, and for
// dnf, because a host may have only yum or microdnf.
func (dnf) present() sh.Script { return rpmDatabase + " && command -v dnf >/dev/null" }

// rpmDatabase is the test whether the packages of a host are rpm's.
const rpmDatabase = "{ [ -e /var/lib/rpm/rpmdb.sqlite ] || [ -e /usr/lib/sysimage/rpm/rpmdb.sqlite ] || [ -e /var/lib/rpm/Packages ]; }"

// list has rpm select packages from all, which it does not know to fail: rpm -q
// has the same status for a package that is not there and a broken database.
// It selects by names alone, so architectures are cut off.
func (d dnf) list() sh.Script {
	return `found=$(rpm -qa --qf '%{NAME}|%{ARCH}|installed|%{EVR}|\n' "$@" $(printf '%s\n' "$@" | sed -n 's/[:.][^:.]*$//p')) &&
if [ -n "$found" ]; then printf '%s\n' "$found" | sort; fi`
}

// transaction looks whether everything is there before it changes anything.
func (d dnf) transaction(s Set, c changes) sh.Script {
	do := []sh.Script{d.await(s.LockTimeout)}
	more := slices.Concat(c.install, c.upgrade)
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

// removal and installation are what dnf is told to do.
func (d dnf) removal(c changes) sh.Script {
	return "remove --setopt=clean_requirements_on_remove=False -- " + d.specs(c.remove)
}

func (d dnf) installation(s Set, c changes) sh.Script {
	weak := map[bool]sh.Script{true: "True", false: "False"}[s.Recommends]
	return "install --best --setopt=install_weak_deps=" + weak + " -- " + d.specs(slices.Concat(c.install, c.upgrade))
}

// run returns the beginning of a dnf command that asks no questions, and fetches
// lists that are older than that. It fails rather than wait without end for who
// comes in between.
func (dnf) run(age time.Duration) sh.Script {
	return sh.Cmd("dnf", "-y", "-q", "--setopt=exit_on_lock=True", "--setopt=*.metadata_expire="+strconv.Itoa(int(age/time.Second)))
}

// change carries out a command that changes packages.
//
// Of a repository whose packages cannot be verified, dnf prints all that it knows,
// passwords too, and what is wrong long before the end: that is said instead.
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

// keepFiles carries out a command that has rpm change packages.
//
// If a configuration file was written before its package is installed, rpm may put its
// own in the place and rename the other. These are exchanged, as with dpkg's confold. A
// file that an upgrade has replaced stays: its service was restarted with that, and
// the task that writes the file sees the difference and restarts it again.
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

// replaced fails if dnf has taken a package of another name, which replaces the one
// that was asked for.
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

// rpmVersion reports whether a package at version is has the version want, which
// may lack the epoch or the release: dnf and rpm themselves name packages so.
func rpmVersion(is, want string) bool {
	if _, rest, epoch := strings.Cut(is, ":"); epoch && !strings.Contains(want, ":") {
		is = rest
	}
	return is == want || !strings.Contains(want, "-") && strings.HasPrefix(is, want+"-")
}
