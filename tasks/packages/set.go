package packages

import (
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Set ensures that packages are installed, absent, at a given version, or held.
// All differences are applied together: in one apt transaction, or in one
// removal and one installation with dnf and apk. Choose it whenever you can name
// the packages, and [Request] only for patterns, virtual packages or its options.
//
// Each name is a real package, such as "corosync". With apt and dnf it may have
// an architecture, as in "libc6:i386". Patterns, groups and virtual packages
// are not supported. A virtual package never counts as installed, and is
// rejected before anything is installed; check mode and the error list its
// providers. With dnf, an obsoleted package fails after its replacement has
// been installed, and the error names the replacement.
//
// With apt, a transaction that is interrupted or fails may leave other packages
// half done, such as the owner of a trigger. The next set that names one of its
// packages finishes them, or fails. Packages that were broken before do not count.
type Set struct {
	// Names lists packages to install: "haproxy" for any version, or
	// "haproxy=2.6.12-1+deb12u2" for an exact version as the package manager
	// prints it, downgrading if necessary. With apt and apk, but not dnf, a
	// package that was installed as a dependency is marked as manually
	// installed so that it is not removed automatically.
	Names []string

	// Latest lists packages to keep at the newest available version. Probes
	// fetch nothing, so lists older than CacheAge count as a difference, though
	// not as drift: apply refreshes them and installs in one step. Installed
	// packages that are newer than the lists, or missing from them, are kept.
	Latest []string

	// Absent lists packages to remove. Their dependents are removed too; check
	// mode shows which.
	Absent []string
	Purge  bool // also remove the configuration files of Absent packages; no effect with dnf

	// Held lists packages to hold at their current version, or the one in
	// Names, as with apt-mark hold. Released lists packages that must not be
	// held. Other packages keep their status, and changing a held one is a
	// [HeldError]. Only apt supports holds.
	Held     []string
	Released []string

	Recommends bool // also install recommended packages; no effect with apk

	// LockTimeout is how long to wait for another package manager process, such
	// as unattended upgrades. 0 means 5 minutes. It is rounded up to whole
	// seconds.
	LockTimeout time.Duration

	// CacheAge is the maximum age of the package lists; older lists are
	// refreshed before an installation. They are always refreshed if a package
	// is unknown or the sources have changed. 0 means 1 hour. It is rounded
	// down to whole minutes, with a minimum of one.
	CacheAge time.Duration

	// Manager is the host's package manager. Empty means the one that [Owner] finds.
	Manager Manager

	DNF DNFOptions // what differs on hosts with dnf; see also [Portable]
}

var (
	_ tasks.Task    = Set{}
	_ tasks.Sampler = Set{}
	_ tasks.Merger  = Set{}
)

// String returns "packages NAME..., latest NAME..., absent NAME..., held
// NAME..., released NAME..., with dnf NAME...", omitting empty lists.
func (s Set) String() string {
	var parts []string
	for _, l := range s.lists() {
		if len(l.names) > 0 {
			parts = append(parts, strings.TrimSpace(l.title+" "+strings.Join(l.names, " ")))
		}
	}
	if len(s.DNF.Extra) > 0 {
		parts = append(parts, "with dnf "+strings.Join(s.DNF.Extra, " "))
	}
	return "packages " + strings.Join(parts, ", ")
}

// Titles of a set's lists. Names has none.
const (
	names    = ""
	latest   = "latest"
	absent   = "absent"
	held     = "held"
	released = "released"
)

// list is one of the lists of a set.
type list struct {
	title string
	names []string
}

func (s Set) lists() []list {
	return []list{{names, s.Names}, {latest, s.Latest}, {absent, s.Absent}, {held, s.Held}, {released, s.Released}}
}

// Probe prints the package manager and the state of the packages.
func (s Set) Probe() sh.Script { return probe(s) }

// Sample returns what the probe prints on a Debian host.
func (s Set) Sample() (before, after string) { return sample(s) }
