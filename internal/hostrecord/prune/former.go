package prune

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Earlier releases knew a Go recipe only as it was typed, such as "." or "deploy", and a project only by its
// name. So several recipes or projects may share the claims of such a former owner.
//
// Invariant: a run takes only the claims for what it describes itself. It names the others, but does not prune
// them unless they are picked.

const ofFormerOwner = "an earlier release of hrun has claimed it, and may have taken another recipe or project for this one"

// AddFormerScope adds a scope that earlier releases may have had for the run. Call it before [Book.Of].
func (b *Book) AddFormerScope(scope []string) { b.formerScopes = append(b.formerScopes, scope) }

// ownerOf returns the owner of some claims if that takes part in the run, and otherwise nil. A former name may be
// the present name of another recipe or project, so it only counts until this release stores claims under it.
func (b *Book) ownerOf(owner string, claims []claim) (d *Description, isFormer bool) {
	isInUse := slices.ContainsFunc(claims, func(c claim) bool { return len(c.places) > 0 })
	if b.byOwner[owner] != nil || isInUse {
		return b.byOwner[owner], false
	}
	return b.byFormerOwner[owner], b.byFormerOwner[owner] != nil
}

// takeOver returns the former claims for what the run describes, and the scripts that remove them from their files.
// Another recipe that shares such a resource only protects it again once it has been applied. A damaged file is
// emptied, as its owner would have rewritten it.
func (d *Description) takeOver(s Site, former []file) (moved []claim, rewrites []sh.Script) {
	for _, f := range former {
		var left []claim
		for _, c := range f.claims {
			if d.managed[s.Name][c.Resource] != nil {
				moved = append(moved, c)
			} else {
				left = append(left, c)
			}
		}
		if len(left) < len(f.claims) || f.err == errDamaged {
			rewrites = append(rewrites, writeClaims(f.name, formatClaims(left)))
		}
	}
	return moved, rewrites
}
