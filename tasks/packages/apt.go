package packages

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// apt is the package manager of Debian.
type apt struct{}

// aptLocks are the lock files of apt-get and dpkg, in locking order.
var aptLocks = []string{
	"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock",
	"/var/lib/apt/lists/lock", "/var/cache/apt/archives/lock",
}

func (apt) present() sh.Script { return "[ -s /var/lib/dpkg/status ]" }

// list queries dpkg, which sorts its output. Status 1 means an unknown package,
// and 2 a failure.
func (apt) list() sh.Script {
	return sh.Accept(sh.Cmd("dpkg-query", "-W", "-f", `${Package}|${Architecture}|${db:Status-Status}|${Version}|${db:Status-Want}\n`, "--")+` "$@"`, 0, 1) +
		" &&\n" + automatic
}

// automatic prints the packages in $@ that are marked as automatically
// installed.
const automatic sh.Script = `if [ -e /var/lib/apt/extended_states ]; then
	awk 'BEGIN { for (i = 2; i < ARGC; i++) { name = ARGV[i]; sub(/:.*/, "", name); asked[name] = 1; ARGV[i] = "" } }
/^Package:/ { name = $2 }
/^Architecture:/ { arch = $2 }
/^Auto-Installed: 1/ && name in asked { print "automatic|" name "|" arch }' /var/lib/apt/extended_states "$@"
fi`

// manual marks packages as manually installed.
func (apt) manual(s Set, specs []string) sh.Script {
	return sh.Lines(sh.Group(installer.Await(aptLocks, "", s.LockTimeout)), sh.Cmd("apt-mark", append([]string{"manual", "--"}, unversioned(specs)...)...)+" >&2")
}

// readOnly stops apt from writing its caches and planner log, at a cost of up
// to half a second.
var readOnly = []string{"-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=", "-o", "Dir::Log::Planner=/dev/null"}

// offers queries the candidate version, which respects pins. apt verifies list
// signatures in a temporary file, so TMPDIR is in memory in case the disk is
// full.
func (apt) offers(s Set) sh.Script {
	return `policy=$(TMPDIR=/dev/shm ` + sh.Cmd("apt-cache", append(slices.Clone(readOnly), "policy", "--")...) + ` "$@") &&
printf '%s\n' "$policy" | awk '/^[^ ]/ { name = substr($1, 1, length($1) - 1) } $1 == "Candidate:" && $2 != "(none)" { print name "|" $2 }' &&
` + tellAge(s.age())
}

// transaction makes all changes at once.
func (a apt) transaction(s Set, c changes) sh.Script {
	subjects := unversioned(slices.Concat(c.install, c.upgrade, c.remove))
	do := []sh.Script{sh.Group(installer.Await(aptLocks, "", s.LockTimeout)), markedRepair(subjects)}
	if len(c.install)+len(c.upgrade) > 0 {
		do = append(do, sh.Group(refreshApt(c.sought(), s.age())))
	}
	do = append(do, marked(subjects, aptGet(s, c)))
	if len(c.reholds) > 0 {
		do = append(do, a.hold(c.reholds, true))
	}
	return sh.Lines(do...)
}

// specs returns the apt-get arguments. In an install, a trailing "-" removes a
// package.
func (c changes) specs() []string {
	more := slices.Concat(c.install, c.upgrade)
	if len(more) == 0 {
		return c.remove
	}
	for _, n := range c.remove {
		more = append(more, n+"-")
	}
	return more
}

func (apt) hold(names []string, hold bool) sh.Script {
	verb := map[bool]string{true: "hold", false: "unhold"}[hold]
	return sh.Cmd("apt-mark", append([]string{verb, "--"}, names...)...) + " >&2"
}

// unattended returns a non-interactive apt-get command. All output goes to
// standard error, which is shown on failure, because maintainer scripts report
// errors on either stream.
func unattended(timeout time.Duration, args ...string) sh.Script {
	return sh.Cmd("env", append([]string{
		"DEBIAN_FRONTEND=noninteractive", "APT_LISTCHANGES_FRONTEND=none", "NEEDRESTART_MODE=l",
		"apt-get", "-q", "-y",
		"-o", "DPkg::Lock::Timeout=" + installer.Seconds(timeout), // in case another process takes the lock first
		"-o", "Dpkg::Options::=--force-confdef", "-o", "Dpkg::Options::=--force-confold",
		"-o", "Dpkg::Use-Pty=0",
	}, args...)...) + " >&2"
}

// aptGet returns the command that makes the changes.
func aptGet(s Set, c changes) sh.Script {
	args := []string{verb(s, c)}
	if verb(s, c) == "install" {
		args = append(args, installOptions(s, c)...)
	}
	return unattended(s.LockTimeout, append(append(args, "--"), c.specs()...)...)
}

func verb(s Set, c changes) string {
	switch {
	case len(c.install)+len(c.upgrade) > 0:
		return "install"
	case s.Purge:
		return "purge"
	}
	return "remove"
}

func exact(spec string) bool { return strings.Contains(spec, "=") }

// age returns the maximum age of the lists, in whole minutes.
func (s Set) age() time.Duration {
	if s.CacheAge == 0 {
		return time.Hour
	}
	return max(s.CacheAge.Truncate(time.Minute), time.Minute)
}
