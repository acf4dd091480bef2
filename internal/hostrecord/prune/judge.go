package prune

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect/accessfile"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// objection says why a path stays. The zero value is none.
type objection struct {
	reason string
	needs  pick // to overrule it
}

// pick says how the user has picked a path.
type pick int

const (
	notPicked   pick = iota
	byDirectory      // enough for what hrun alone has written
	byName
	never // no pick is enough
)

// objection returns the strongest reason that the path itself gives to keep it.
func (c *candidate) objection() objection {
	switch {
	case c.reason == claimedByOthers:
		return objection{c.reason, never}
	case c.packaged != "":
		return objection{c.packaged, never}
	case c.now.Type == hostrecord.Special:
		return objection{onlyPaths, never}
	case c.now.occupied:
		return objection{notEmpty, never}
	case c.isInSync:
		return objection{"it is older than the host record", byName}
	case !c.Created:
		return objection{"it existed before hrun changed it", byName}
	case !c.Left.Known():
		return objection{"the run that last changed it did not finish", byName}
	case len(c.Run.Sources) == 0:
		return objection{"an ad hoc command or a program has changed it", byName}
	case c.Edited || !c.now.Same(c.Left):
		return objection{edited, byName}
	case c.unit != "":
		return objection{"the unit " + c.unit + " is enabled or running", byName}
	case c.isDated:
		return objection{"its name has a date, like that of a backup or a release", byDirectory}
	case c.reason != "":
		return objection{c.reason, byDirectory}
	case accessfile.ServiceOf(c.Path) != "" && c.now.Type != hostrecord.Directory && !c.isTested:
		return objection{"without it, the next start of " + string(accessfile.ServiceOf(c.Path)) + " may lock you out", byDirectory}
	}
	return objection{}
}

// pickOf returns how a path is picked, and by which picks. A directory that hrun has created for a path goes with it.
func (s *search) pickOf(c *candidate) (how pick, picks []string) {
	for _, given := range s.Picks {
		switch name := s.links.physical(given); {
		case name == c.Path:
			how = byName
			picks = append(picks, given)
		case subpath.Below(c.Path, name):
			how = max(how, byDirectory)
			picks = append(picks, given)
		case c.isParent() && subpath.Below(name, c.Path):
			how = max(how, byDirectory)
		}
	}
	return how, picks
}

// judge decides what stays, and what the run removes.
func (s *search) judge(paths []*candidate, others []other) (all []Leftover) {
	var safe []*candidate
	for _, c := range paths {
		how, _ := s.pickOf(c)
		switch o := c.objection(); {
		case o.needs > how:
			c.kept = o
		case o.needs == byName: // the user has consented to what is there now
			c.removal.Left = c.now.State
		case how == notPicked:
			safe = append(safe, c)
		}
	}
	s.keepTogether(paths, safe, others)

	hasKept := map[string]bool{}
	hasUnselected := map[string]bool{}
	for _, c := range paths {
		if hasKept[c.Path] {
			c.kept = objection{notEmpty, never}
		}
		how, picks := s.pickOf(c)
		l := Leftover{Kind: kindOf(c.now.Type), Name: c.Path, Task: c.Task, Kept: c.kept.reason, Picks: picks, Removal: c.removal, ClaimedIn: c.filesToRelease(how)}
		l.Pickable = l.Kept != "" && c.kept.needs != never && c.Created
		l.Undecided = c.blanket && l.Kept == c.reason
		l.Selected = l.Kept == "" && (s.Safe || how != notPicked) && !hasUnselected[c.Path]
		dir := path.Dir(c.Path)
		hasKept[dir] = hasKept[dir] || l.Kept != ""
		hasUnselected[dir] = hasUnselected[dir] || !l.Selected
		if l.Kept == "" || !c.isParent() {
			all = append(all, l)
		}
	}
	for _, o := range others {
		all = append(all, o.leftover())
	}
	return all
}

func (o other) leftover() Leftover {
	l := Leftover{Kind: string(o.Kind), Name: o.Name, Kept: onlyPaths, ClaimedIn: o.filesToRelease(notPicked)}
	if o.reason != "" {
		l.Kept += ", and " + o.reason
	}
	if len(o.access) > 0 {
		l.Kept += "; the account still has " + strings.Join(o.access, " and ")
	}
	return l
}
