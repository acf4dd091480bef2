package prune

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// candidate is a path that the record knows, and that nothing needs.
type candidate struct {
	hostrecord.Latest
	lapse // zero for a directory that no task has named

	isInSync bool // hrun has never changed it
	isDated  bool // see [hasDate]

	// What the host says:
	now      sighting
	packaged string   // why the package manager rules out its removal
	unit     string   // that it defines, if that is enabled or running
	namedBy  []string // the files and links that refer to it
	isTested bool     // the login after the prune would test sshd without it

	removal Removal
	kept    objection
}

func (c *candidate) isParent() bool { return c.makers == nil }

// candidates returns the paths of lapsed claims, and the directories that hrun has created above them,
// unless something that is described leads there. Each directory comes after what is in it.
func (s *search) candidates() []*candidate {
	needed := newPathSet()
	for r := range s.described {
		needed.add(s.links, r)
	}
	doubted := newPathSet()
	for _, r := range s.doubted {
		doubted.add(s.links, r)
	}
	ofOthers := newPathSet() // what other owners claim or need
	for r, l := range s.lapsed {
		if l.reason == claimedByOthers {
			ofOthers.add(s.links, r)
		}
	}
	found := map[string]*candidate{}
	for _, r := range s.lapsedPaths() {
		own := s.links.physical(r.Name)
		if needed.has(own) || ofOthers.has(own) && s.lapsed[r].reason != claimedByOthers {
			continue
		}
		if c := cmp.Or(found[own], s.newCandidate(r, own)); c != nil {
			c.lapse = c.lapse.join(s.lapsed[r])
			found[own] = c
		}
		for dir := path.Dir(own); !needed.has(dir) && !ofOthers.has(dir); dir = path.Dir(dir) {
			latest := s.Record.Paths[dir]
			if found[dir] == nil && latest.Created && latest.Left.Type == hostrecord.Directory {
				found[dir] = &candidate{Latest: latest, isDated: hasDate(s.Record, dir)}
			}
		}
	}
	for name, c := range found {
		if c.reason == "" && doubted.has(name) {
			c.reason = "a path that is in doubt may need it"
		}
	}
	return slices.SortedFunc(maps.Values(found), childrenFirst)
}

// newCandidate returns nil if the record knows of nothing at a path.
func (s *search) newCandidate(r effect.Resource, physical string) *candidate {
	if latest, isChanged := s.Record.Paths[physical]; isChanged && latest.Left.Type != hostrecord.Absent {
		return &candidate{Latest: latest, isDated: hasDate(s.Record, physical)}
	}
	latest, isInSync := s.Record.InSync(r.Name)
	if !isInSync || s.isChanged(r.Name) {
		return nil
	}
	latest.Path = physical
	return &candidate{Latest: latest, isInSync: true}
}

// childrenFirst sorts by name, but with each directory after the paths below it.
func childrenFirst(a, b *candidate) int { return cmp.Compare(a.Path+"/\xff\xff", b.Path+"/\xff\xff") }

// timestamp matches a date, or seconds since 1970. A recipe can put those into a name without hrun seeing it.
var timestamp = lazyregexp.New(`(^|\D)(20\d\d[-_.]?(0[1-9]|1[0-2])[-_.]?[0-3]\d|[12]\d{9})`)

// hasDate reports whether there is a date in the part of a path that hrun has created.
func hasDate(r *hostrecord.Record, name string) bool {
	for ; name != "/" && r.Paths[name].Created; name = path.Dir(name) {
		if timestamp().MatchString(path.Base(name)) {
			return true
		}
	}
	return false
}
