package prune

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/printable"
)

// doubt says why a claim may still hold, although the run does not describe its resource. The zero value is none.
type doubt struct {
	reason string

	// routine means that it also arises if nothing has changed in the project, as when a task is skipped whose
	// paths are not known. Only a run that prunes names such a resource.
	routine bool

	// blanket means that it would apply to any path, since some of the user's code may manage it.
	blanket bool
}

const claimedByOthers = "another project, playbook, inventory or host name still claims it"

// stillDescribes reports whether the very call that has made a claim is still there. It may declare less once
// it is in sync, or have been skipped.
func (d *Description) stillDescribes(c claim) bool { return d.Incomplete || d.doubts[c.call()] }

// hasTask reports whether the task of a claim is still written as it was.
func (d *Description) hasTask(c claim) bool { return d.ran[c.Task] || d.doubts[c.Task] }

// doubtOf returns the doubt about a claim.
func (d *Description) doubtOf(c claim) doubt {
	own := d.doubtOfTask(c)
	switch {
	case own.routine:
		return own
	case slices.Contains(c.places, anotherOwner):
		return doubt{reason: "another owner has claimed it, which may not have been this project"}
	case len(d.otherPlaces(c)) > 0:
		return doubt{reason: "it has been applied from another directory or program, which may still need it"}
	case len(c.places) == 0 && d.Place != "":
		return doubt{reason: ofFormerOwner}
	}
	return own
}

// otherPlaces returns those that still claim a resource, apart from the run's own.
func (d *Description) otherPlaces(c claim) []Key {
	return slices.DeleteFunc(slices.Clone(c.places), func(k Key) bool { return k == d.placeKey() })
}

// hasDropped reports whether the run's own code has dropped a claim, provided that nothing describes its resource.
func (d *Description) hasDropped(c claim) bool { return d.doubtOfTask(c) == doubt{} }

// doubtOfTask returns the doubt about a claim, as if the run's place were the only one.
func (d *Description) doubtOfTask(c claim) doubt {
	isUnseen := func(k Key) bool { return (k == Interpreted || k == Included) && d.doubts[k] }
	mayBeLeftOut := d.doubts[c.Task] || slices.ContainsFunc(c.Within, isUnseen) || c.Varies && d.LacksConditionalWork
	switch {
	case d.LacksStages || mayBeLeftOut && !d.named[c.Task]:
		return doubt{reason: "its task may only have been left out", routine: true}
	case c.Varies:
		return doubt{reason: "its task may name other things in each run"}
	case d.LacksVariables && d.ran[c.Task]:
		return doubt{reason: "the variables of its task may not have been loaded"}
	case d.inDoubt(c):
		return doubt{reason: "its task may only have been left out"}
	case !slices.Contains(c.variants, d.Variant):
		return doubt{reason: "it is from a run with other extra variables or facts"}
	case d.undeclared != "" && isPath(c.Resource):
		return doubt{reason: d.undeclared + " does not declare its Effects, and so may manage it", blanket: true}
	case d.Function != "" && isPath(c.Resource):
		return doubt{reason: printable.Text(d.Function) + " may manage it for another result", blanket: true}
	}
	return doubt{}
}

// releases reports whether a claim has lapsed, provided that nothing describes its resource.
func (d *Description) releases(c claim) bool { return d.doubtOf(c) == doubt{} }

// inDoubt reports whether the task of a claim may have been left out.
func (d *Description) inDoubt(c claim) bool {
	doubted := func(k Key) bool { return d.doubts[k] }
	switch {
	case d.Incomplete || doubted(c.Task) || slices.ContainsFunc(c.Within, doubted):
		return true
	case d.ran[c.Task]:
		return d.LacksVariables
	}
	return slices.ContainsFunc(c.Like, doubted) || d.patterns[effect.Wildcard] || isPath(c.Resource) && d.mayManage(c.Name)
}

// mayManage reports whether a task that was left out may manage a path.
func (d *Description) mayManage(name string) bool {
	for pattern := range d.patterns {
		if covers(pattern, name) {
			return true
		}
	}
	return false
}

// covers reports whether a pattern matches a path, or a directory above it.
func covers(pattern, name string) bool {
	parts := strings.Split(strings.TrimSuffix(pattern, "/")+"/", effect.Wildcard)
	rest, found := strings.CutPrefix(name+"/", parts[0])
	for _, part := range parts[1:] {
		if found {
			_, rest, found = strings.Cut(rest, part)
		}
	}
	return found
}
