package prune

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Leftover is something that is on a host, and that no task describes any more.
type Leftover struct {
	Kind string // "file", "link", "directory", "unit", "user", "group" or "package"; "path" for another type
	Name string // a path has no links above it
	Task string // that has last changed a path

	Kept     string   // why it is not pruned; empty if it may be
	Pickable bool     // it is Kept, but hrun has created it, so a pick is worth suggesting
	Picks    []string // those of the [Selection] that cover it

	Undecided bool // it is Kept because hrun cannot tell which paths some of the user's code manages

	ClaimedIn []string // the paths of the files in which other owners claim it, if it is dropped or picked

	Selected bool    // the run is to remove it
	Removal  Removal // if it is Selected
}

// Selection says which leftovers a run removes. The zero value has none.
type Selection struct {
	Safe  bool     // all that are not in doubt
	Picks []string // clean, absolute paths, even if they are in doubt
}

// IsZero reports whether the run does not prune.
func (s Selection) IsZero() bool { return !s.Safe && len(s.Picks) == 0 }

// Probe runs read-only scripts on a site in one round trip, and returns their output. It fails if one does.
type Probe func(scripts ...sh.Script) ([]string, error)

// search is one call of [Book.Find].
type search struct {
	Site
	Selection

	described map[effect.Resource]bool // by the run, or by claims that it does not question
	claimed   map[effect.Resource]bool // by anyone, now or earlier
	planned   map[effect.Resource]bool // a check would change them, so their present state says nothing
	lapsed    map[effect.Resource]lapse
	doubted   []effect.Resource // also those that are not worth naming, such as the home of an account
	links     links
}

// lapse is what the claims say about a resource that the run does not describe.
type lapse struct {
	doubt
	makers  []origin
	changed bool // see [claim]
	hasTask bool // a task that has made it is still there
	isKept  bool // an owner in the run keeps its claim, even if other owners have one

	claimedIn []string // the paths of other owners' files
}

// filesToRelease returns [Leftover.ClaimedIn]. While an owner in the run keeps its claim, the other owners may keep
// theirs even if they are applied. So their files are only named to a user who has asked for the path.
func (l lapse) filesToRelease(how pick) []string {
	if l.isKept && how == notPicked {
		return nil
	}
	return l.claimedIn
}

// isQuiet reports whether only a run that prunes names the resource.
func (l lapse) isQuiet() bool {
	isDropped := l.reason == claimedByOthers && !l.isKept
	return l.routine && !isDropped
}

func (l lapse) join(other lapse) lapse {
	if l.reason == "" || other.routine && l.reason != claimedByOthers {
		l.doubt = other.doubt
	}
	l.makers = slices.Concat(l.makers, other.makers)
	l.claimedIn = slices.Concat(l.claimedIn, other.claimedIn)
	l.changed = l.changed || other.changed
	l.hasTask = l.hasTask || other.hasTask
	l.isKept = l.isKept || other.isKept
	return l
}

// Find returns the leftovers of a site, each directory after what is in it. It only asks the host if a
// claim has lapsed.
func (b *Book) Find(site Site, selection Selection, probe Probe) ([]Leftover, error) {
	s := &search{
		Site: site, Selection: selection, lapsed: map[effect.Resource]lapse{},
		described: map[effect.Resource]bool{}, claimed: map[effect.Resource]bool{}, planned: map[effect.Resource]bool{},
	}
	s.readRun(b)
	err := s.readClaims(b)
	if err != nil || len(s.lapsed) == 0 {
		return nil, err
	}
	if err := s.readLinks(probe); err != nil {
		return nil, err
	}
	paths, others, err := s.inspect(s.candidates(), probe)
	if err != nil {
		return nil, err
	}
	return s.judge(paths, others), nil
}

// readRun notes all that the run manages or needs on the site's machine.
func (s *search) readRun(b *Book) {
	for _, name := range s.Aliases {
		for _, d := range b.byMachine[name] {
			maps.Copy(s.described, d.needed)
			for r, u := range d.managed[name] {
				s.described[r] = true
				s.claimed[r] = true
				s.planned[r] = s.planned[r] || u.planned
			}
		}
	}
	for _, f := range b.files(s.Site) { // its delegated tasks may all have been left out
		if f.owner != nil {
			maps.Copy(s.described, f.owner.needed)
		}
	}
}

// readClaims sorts the resources of all claims into the described and the lapsed.
func (s *search) readClaims(b *Book) error {
	files := b.files(s.Site)
	dropped := b.droppedClaims(s.Site, files)
	for _, d := range b.byMachine[s.Name] {
		_, err := d.repositoriesOn(s.Site)
		if err != nil {
			return err
		}
		files = append(files, file{claims: dropped[d.fileOn(s.Site)], owner: d, isHere: true, isDropped: true})
	}
	for _, f := range files {
		if f.err != nil {
			return fmt.Errorf("%s: %w", s.pathOf(f.name), f.err)
		}
		for _, c := range f.claims {
			s.claimed[c.Resource] = true
			switch {
			case s.described[c.Resource]:
			case f.owner != nil && f.owner.stillDescribes(c):
				s.described[c.Resource] = true
			default:
				s.lapsed[c.Resource] = s.lapsed[c.Resource].join(s.lapseOf(f, c))
			}
		}
	}
	for r, l := range s.lapsed {
		switch {
		case l.isQuiet() && s.Selection.IsZero() || l.reason == claimedByOthers && l.makers == nil:
			s.described[r] = true
		case l.reason != "":
			s.doubted = append(s.doubted, r)
		}
		if l.makers == nil || s.described[r] {
			delete(s.lapsed, r)
		}
	}
	return nil
}

// pathOf takes the name of a file in the directory of claims.
func (s Site) pathOf(name string) string { return path.Join(s.Record.Dir, "claims", name) }

// lapseOf returns a lapse without makers for a claim that is not worth naming here.
func (s *search) lapseOf(f file, c claim) lapse {
	if f.owner == nil {
		return lapse{doubt: doubt{reason: claimedByOthers, routine: true}, claimedIn: []string{s.pathOf(f.name)}}
	}
	l := lapse{doubt: f.owner.doubtOf(c), changed: c.changed, hasTask: f.owner.hasTask(c)}
	if f.isFormer && !l.routine {
		l.reason = ofFormerOwner
	}
	if f.isHere && isWorthNaming(s.Record, c) {
		l.makers = []origin{originOf(s.Record, c)}
	}
	// A loop over what it finds on the host, such as files with a wrong mode, is shorter once it has done its work.
	isFound := c.Varies && l.hasTask && c.Kind != effect.User && !latestOf(s.Record, c).Created
	l.routine = l.routine || isFound
	l.isKept = l.routine || l.reason != "" && !f.isDropped
	return l
}

// latestOf returns what the record knows of the path or the unit of a claim; may be zero.
func latestOf(r *hostrecord.Record, c claim) hostrecord.Latest {
	if isPath(c.Resource) {
		latest, _ := r.Path(path.Clean(c.Name))
		return latest
	}
	if latest, isService := r.Units[c.Name+".service"]; isService {
		return latest
	}
	return r.Units[c.Name]
}

// isWorthNaming reports whether the resource of a claim is a leftover once no task describes it.
func isWorthNaming(r *hostrecord.Record, c claim) bool {
	return mayBeLeftover(r, c) && !isRemoved(r, c)
}

// mayBeLeftover reports whether the resource of a claim matters once no task describes it. A directory or a
// package that was always there does not, and neither does a unit that was only restarted.
func mayBeLeftover(r *hostrecord.Record, c claim) bool {
	switch c.Kind {
	case effect.Path, effect.Tree:
		found, isInSync := r.InSync(c.Name)
		return latestOf(r, c).Path != "" || isInSync && found.Left.Type != hostrecord.Directory
	case effect.Unit:
		return !c.Varies || latestOf(r, c).Unit != hostrecord.UnitState{}
	}
	return c.changed || c.Kind == effect.User
}

// isRemoved reports whether hrun has removed a path, and no directory that it has created for it is left.
func isRemoved(r *hostrecord.Record, c claim) bool {
	latest := latestOf(r, c)
	parent := r.Paths[path.Dir(latest.Path)]
	return latest.Left.Type == hostrecord.Absent && !(parent.Created && parent.Left.Exists())
}

func (s *search) sortedLapsed() []effect.Resource {
	return slices.SortedFunc(maps.Keys(s.lapsed), func(a, b effect.Resource) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}

func (s *search) lapsedPaths() []effect.Resource {
	return slices.DeleteFunc(s.sortedLapsed(), func(r effect.Resource) bool { return !isPath(r) })
}

// readLinks reads the links on the way to all paths, if one has lapsed.
func (s *search) readLinks(probe Probe) error {
	lapsed := s.lapsedPaths()
	if len(lapsed) == 0 {
		return nil
	}
	names := slices.Clone(s.Picks)
	for _, r := range slices.AppendSeq(slices.Concat(lapsed, s.doubted), maps.Keys(s.described)) {
		if isPath(r) {
			names = append(names, r.Name)
		}
	}
	outputs, err := probe(linksScript(names))
	if err != nil {
		return err
	}
	s.links, err = parseLinks(outputs[0])
	return err
}
