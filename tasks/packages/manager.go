package packages

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Manager names a package manager.
type Manager string

// The package managers that a [Set] works with.
const (
	APT Manager = "apt" // Debian and its derivatives
	DNF Manager = "dnf" // Fedora and Red Hat Enterprise Linux 8 and later; versions 4 and 5 are tested
	APK Manager = "apk" // Alpine

	Zypper Manager = "zypper" // openSUSE and SUSE Linux Enterprise

	// Pacman is for Arch Linux. It can only install the repository's current
	// version, so a version in Names must match that. Arch does not support
	// partial upgrades: installing a package from newer lists may require
	// upgrading all others.
	Pacman Manager = "pacman"
)

// manager is the interface between a Set and a package manager.
type manager interface {
	// present returns a fork-free test for the manager's package database.
	present() sh.Script

	// list returns a script that prints a sorted
	// "name|architecture|state|version|selection" line for each known package
	// in $@. An extra "automatic|name|architecture" line marks a package
	// installed only as a dependency.
	list() sh.Script

	// offers returns a script that prints "name|version" for each available
	// package in $@, and "lists old" if the lists are stale.
	offers(s Set) sh.Script

	// transaction returns the script that makes the changes.
	transaction(s Set, c changes) sh.Script

	// preview returns a script that shows the side effects of the changes, or
	// "".
	preview(s Set, c changes) sh.Script

	// hold returns the script that holds the packages, or releases them, or
	// none if the manager cannot.
	hold(names []string, hold bool) sh.Script
}

var managers = map[Manager]manager{APT: apt{}, DNF: dnf{}, APK: apk{}, Zypper: zypper{}, Pacman: pacman{}}

// changes describes a transaction.
type changes struct {
	install []string // with "=version" where that matters
	upgrade []string // to the newest version
	remove  []string
	reholds []string // to be held again afterwards

	missing []string // packages to install or upgrade that have no installed version
}

// sought returns the packages that must be available in the lists. Installed
// packages that are only being upgraded need not be.
func (c changes) sought() []string {
	sought := slices.Clone(c.install)
	for _, n := range c.upgrade {
		if slices.Contains(c.missing, n) {
			sought = append(sought, n)
		}
	}
	return sought
}

// probe queries the set's manager, or else the host's. It first prints the
// manager's name, or [unmanaged].
func probe(s Set) sh.Script {
	script := sh.Cmd("set", append([]string{"--"}, s.asked()...)...) + "\n"
	if s.Manager != "" {
		return script + s.look(s.Manager)
	}
	var all []branch
	for _, m := range owners {
		all = append(all, branch{m, s.look(m)})
	}
	return script + ask(all...)
}

// look queries one package manager.
func (s Set) look(m Manager) sh.Script {
	look, names := sh.Cmd("echo", string(m)), s.askedOf(m)
	if len(names) == 0 {
		return look
	}
	if !slices.Equal(names, s.asked()) {
		look = sh.Lines(look, sh.Cmd("set", append([]string{"--"}, names...)...))
	}
	look = sh.Lines(look, managers[m].list())
	if m == APT {
		look = sh.Lines(look, tellUnfinished)
	}
	if len(s.Latest) > 0 {
		look = sh.Lines(look, sh.Cmd("set", append([]string{"--"}, s.Latest...)...), managers[m].offers(s))
	}
	return look
}

// asked returns the names of all packages of the set, each once.
func (s Set) asked() []string {
	var all []string
	for _, l := range s.lists() {
		for _, spec := range l.names {
			if n, _, _ := strings.Cut(spec, "="); !slices.Contains(all, n) {
				all = append(all, n)
			}
		}
	}
	return all
}

// askedOf is like asked, with the names that only this manager knows.
func (s Set) askedOf(m Manager) []string {
	if m == DNF {
		return join(s.asked(), s.DNF.names())
	}
	return s.asked()
}

func words(s []string) sh.Script {
	if len(s) == 0 {
		return ""
	}
	return sh.Cmd(s[0], s[1:]...)
}

// Await returns a script that waits until none of the files is locked, for
// tasks that share files with a package manager. A zero timeout means 5
// minutes. The script names the lock holder on standard error, and exits with
// status 100 on timeout.
func Await(files []string, timeout time.Duration) sh.Script {
	return installer.Await(files, "", timeout)
}
