package prune

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// An owner drops its claim while another owner has one, so that the last of them can prune the resource. But that
// other owner may never run again, as after a playbook is renamed. So the dropped claims go to a second file, and a
// check names them until another owner stores a claim for the resource.
//
// Invariant: a dropped claim protects nothing. So any run may rewrite that file, and earlier releases may ignore it.

// droppedSuffix follows the name of the owner's file of claims. Both files have the same format.
const droppedSuffix = ".dropped"

// droppedClaims returns the dropped claims of all owners on a site, by the names of their files of claims. The
// files are those of [Book.files].
func (b *Book) droppedClaims(s Site, files []file) map[string][]claim {
	all := map[string][]claim{}
	for name, text := range s.Record.Claims {
		of, isDropped := strings.CutSuffix(name, droppedSuffix)
		if isDropped {
			all[of], _ = parseClaims(text) // a damaged one only costs warnings
		}
	}
	for _, d := range b.byMachine[s.Name] {
		name := d.fileOn(s)
		_, hasRun := s.Record.Claims[name]
		if hasRun || d.host != s.Name {
			continue
		}
		for _, f := range files {
			if f.owner == nil && f.isHere {
				all[name] = append(all[name], d.droppedFrom(s, f.claims)...)
			}
		}
	}
	return all
}

// anotherOwner is the place of a claim that a new owner has not made itself, so that only a pick removes its path.
const anotherOwner Key = 1

// droppedFrom takes the claims of another owner. If a new owner may be the same, as after a change of its origin, it
// returns those that the new one lacks.
func (d *Description) droppedFrom(s Site, claims []claim) (lacking []claim) {
	var shared, others int
	for _, c := range claims {
		switch {
		case d.managed[s.Name][c.Resource] != nil:
			shared++
		case !isWorthNaming(s.Record, c):
		case slices.Equal(latestOf(s.Record, c).Run.Sources, d.Sources):
			c.places = []Key{anotherOwner}
			lacking = append(lacking, c)
		default:
			others++
		}
	}
	hasMuchInCommon := shared >= len(lacking)+others || d.Incomplete && shared > 0
	if !hasMuchInCommon {
		return nil
	}
	return lacking
}

// storeDropped returns the scripts that bring the files of dropped claims up to date. Confirmed has the resources
// for which the run stores claims.
func storeDropped(s Site, dropped map[string][]claim, confirmed map[effect.Resource]bool) (scripts []sh.Script) {
	for _, of := range slices.Sorted(maps.Keys(dropped)) {
		name := of + droppedSuffix
		text, exists := s.Record.Claims[name]
		stored, err := parseClaims(text)
		claims := slices.DeleteFunc(dropped[of], func(c claim) bool { return confirmed[c.Resource] || !isWorthNaming(s.Record, c) })
		switch {
		case err == errNewer:
		case len(claims) == 0 && exists:
			scripts = append(scripts, sh.Cmd("rm", "-f", name)+" || exit")
		case formatClaims(claims) != formatClaims(stored):
			scripts = append(scripts, writeClaims(name, formatClaims(claims)))
		}
	}
	return scripts
}
