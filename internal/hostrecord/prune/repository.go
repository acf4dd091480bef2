package prune

import (
	"cmp"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Two repositories can have the same owner, as when an inventory is copied together with the project's name. So a
// site notes which repository has first stored claims as that owner. On that site, any other repository is an owner
// of its own.
//
// Invariant: forks, mirrors and moved clones are one repository. So are two that git cannot tell apart.

// The note is in a file with the owner's name and this suffix. Its one line has a version and three keys:
//
//	repository 1 ORIGIN NAME FIRST
const (
	repositorySuffix = ".repository"
	repositoryFormat = "repository 1 %x %x %x\n"
)

// repository has the keys by which a git repository is recognized. One that is not known is 0.
type repository struct {
	origin Key // its address, or its directory if it has none
	name   Key // the last element of that address
	first  Key // its first commit
}

func repositoryOf(c gitrepo.Checkout) (r repository) {
	if c.Top != "" {
		r.origin = KeyOf(cmp.Or(c.Origin, c.Top))
	}
	if c.Origin != "" {
		r.name = KeyOf(path.Base(c.Origin))
	}
	if c.First != "" && !c.IsShallow {
		r.first = KeyOf(c.First)
	}
	return r
}

// is reports whether two repositories are known to be the same.
func (r repository) is(other repository) bool {
	return r.origin != 0 && r.origin == other.origin || r.first != 0 && r.first == other.first
}

// differsFrom reports whether there is a sign that two repositories are unrelated. A shallow clone lacks its first
// commit, and may be from a fork or a mirror, so it goes by its name.
func (r repository) differsFrom(other repository) bool {
	switch {
	case r.is(other):
		return false
	case r.first != 0 && other.first != 0:
		return true
	}
	return r.name != 0 && other.name != 0 && r.name != other.name
}

// notedRepository returns the one that a site has for an owner. It is zero if the note is missing or cannot be read.
func notedRepository(s Site, owner string) (r repository) {
	_, err := fmt.Sscanf(s.Record.Claims[owner+repositorySuffix], repositoryFormat, &r.origin, &r.name, &r.first)
	if err != nil {
		return repository{}
	}
	return r
}

// ownerOn returns the name that an owner has on a site.
func (d *Description) ownerOn(s Site) string {
	if d.repository.differsFrom(notedRepository(s, d.owner)) {
		return d.secondOwner()
	}
	return d.owner
}

// secondOwner returns the owner's name on a site where another repository has come first.
func (d *Description) secondOwner() string { return digest(d.owner, d.repository.origin.String()) }

// noteRepository returns the script that notes the owner's repository on a site, or "" if there is nothing to add.
func (d *Description) noteRepository(s Site) sh.Script {
	own := d.repository
	noted := notedRepository(s, d.owner)
	own.name = cmp.Or(own.name, noted.name)
	own.first = cmp.Or(own.first, noted.first)
	isFirst := noted.origin == 0 && own.origin != 0
	hasChanged := d.repository.is(noted) && (own.name != noted.name || own.first != noted.first)
	if !isFirst && !hasChanged {
		return ""
	}
	return writeClaims(d.owner+repositorySuffix, fmt.Sprintf(repositoryFormat, uint32(own.origin), uint32(own.name), uint32(own.first)))
}
