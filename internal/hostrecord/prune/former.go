package prune

import "cmp"

// Earlier releases knew a Go recipe only as it was typed, such as "." or "deploy". So several recipes may share
// the claims of such a former owner.
//
// Invariant: a run takes only the claims for what it describes itself. It names the others, but does not prune
// them unless they are picked.

const ofFormerOwner = "an earlier release of hrun has claimed it, and may have taken another recipe for this one"

// Succeed gives the book the scope that earlier releases had for the run. Call it before [Book.Of].
func (b *Book) Succeed(scope []string) { b.formerScope = scope }

// ownerOf returns the owner of a file of claims if that takes part in the run, and otherwise nil.
func (b *Book) ownerOf(fileName string) (d *Description, isFormer bool) {
	owner := fileName[:min(len(fileName), digestLength)]
	d = cmp.Or(b.byOwner[owner], b.byFormerOwner[owner])
	return d, d != b.byOwner[owner]
}

// takeOver divides the claims of a former owner. Any other recipe may still need those that are left.
func (d *Description) takeOver(s Site, former []claim) (moved, left []claim) {
	for _, c := range former {
		if d.managed[s.Name][c.Resource] != nil {
			moved = append(moved, c)
		} else {
			left = append(left, c)
		}
	}
	return moved, left
}
