package prune

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Two repositories can have the same owner, as when an inventory is copied together with the project's name. So a
// site lists the repositories that have stored claims as that owner. The first keeps the owner's name there, and each
// of the others gets its own.
//
// Invariant: the list only grows, so that a repository keeps its name.

// The list is in a file with the owner's name and this suffix. It has a line for each repository, with keys as in claims:
//
//	repositories 1
//	ORIGINS NAMES FIRSTS
//	end
const (
	repositoriesSuffix = ".repositories"
	repositoriesHeader = "repositories 1\n"
)

// repository has the keys by which a git repository is recognized, from one or more of its clones.
type repository struct {
	origins []Key // their addresses
	names   []Key // see [nameIn]; of their origins and upstreams
	firsts  []Key // their first commits
}

// repositoryOf returns the zero value if git tells neither an origin nor a first commit.
func repositoryOf(c gitrepo.Checkout) (r repository) {
	if c.First != "" && !c.IsShallow {
		r.firsts = []Key{KeyOf(c.First)}
	}
	if c.Origin != "" {
		r.origins = []Key{KeyOf(c.Origin)}
		r.names = []Key{nameIn(c.Origin)}
	}
	if c.Origin != "" && c.Upstream != "" {
		r.names = append(r.names, nameIn(c.Upstream))
	}
	return r
}

// nameIn returns the key of an address without its server, such as "ops/shop", which mirrors usually keep. It leaves
// out what Bitbucket and Azure DevOps add to only one of a repository's addresses.
func nameIn(address string) Key {
	address = strings.ToLower(address)
	_, name, hasServer := strings.Cut(address, "/")
	if !hasServer { // as with CodeCommit
		name = address
	}
	name = strings.TrimPrefix(strings.TrimPrefix(name, "scm/"), "v3/")
	return KeyOf(strings.ReplaceAll(name, "/_git/", "/"))
}

func shareKey(a, b []Key) bool {
	return slices.ContainsFunc(a, func(k Key) bool { return slices.Contains(b, k) })
}

// is reports whether two repositories are known to be the same.
func (r repository) is(other repository) bool {
	return shareKey(r.origins, other.origins) || shareKey(r.firsts, other.firsts)
}

// mayBe reports whether nothing rules that out. A shallow clone lacks its first commit, and may be from a mirror,
// so it goes by its name.
func (r repository) mayBe(other repository) bool {
	if r.firsts != nil && other.firsts != nil {
		return r.is(other)
	}
	return r.names == nil || other.names == nil || shareKey(r.names, other.names)
}

// with adds the keys of another clone, as far as there is room.
func (r repository) with(clone repository) repository {
	add := func(keys, more []Key) []Key {
		for _, k := range more {
			if len(keys) < maxKeys {
				keys = withKey(keys, k)
			}
		}
		return keys
	}
	return repository{add(r.origins, clone.origins), add(r.names, clone.names), add(r.firsts, clone.firsts)}
}

// repositories is the list of one owner on a site.
type repositories []repository

// add returns the list with a clone, and the index of its repository. That is -1 for the zero value, if it may be any
// of several.
func (list repositories) add(clone repository) (_ repositories, index int) {
	index = slices.IndexFunc(list, clone.is)
	if index >= 0 {
		list = slices.Clone(list)
		list[index] = list[index].with(clone)
		return list, index
	}
	hasItsName := func(r repository) bool { return clone.mayBe(r) && shareKey(clone.names, r.names) }
	index = max(list.only(hasItsName), list.only(clone.mayBe))
	switch {
	case index >= 0:
		return list, index
	case clone.origins != nil || clone.firsts != nil:
		return append(slices.Clip(list), clone), len(list)
	case len(list) == 0:
		return nil, 0
	}
	return list, -1
}

// only returns the index of the one repository that matches, or -1 if none or several do.
func (list repositories) only(matches func(repository) bool) int {
	index := slices.IndexFunc(list, matches)
	if index >= 0 && slices.ContainsFunc(list[index+1:], matches) {
		return -1
	}
	return index
}

func (list repositories) format() string {
	text := repositoriesHeader
	for _, r := range list {
		text += fmt.Sprintln(joinKeys(r.origins), joinKeys(r.names), joinKeys(r.firsts))
	}
	return text + trailer
}

// parseRepositories fails unless it can read every line, since the position of a line gives its repository a name.
func parseRepositories(text string) (list repositories, _ error) {
	body, err := bodyOf(text, repositoriesHeader)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(body) {
		var keys [3][]Key
		fields := strings.Fields(line)
		if len(fields) != len(keys) {
			return nil, errDamaged
		}
		for i, field := range fields {
			parsed, ok := parseKeys(field)
			if !ok {
				return nil, errDamaged
			}
			keys[i] = parsed
		}
		list = append(list, repository{keys[0], keys[1], keys[2]})
	}
	if list == nil { // an empty list is never stored
		return nil, errDamaged
	}
	return list, nil
}

// repositoriesOn reads the owner's list from a site. A missing file counts as an empty list.
func (d *Description) repositoriesOn(s Site) (repositories, error) {
	name := d.owner + repositoriesSuffix
	text, exists := s.Record.Claims[name]
	if !exists {
		return nil, nil
	}
	list, err := parseRepositories(text)
	switch err {
	case errDamaged: // with a new list alone, one repository could get the claims of another
		return nil, fmt.Errorf("%s: %w; remove its whole directory, and apply all playbooks of this host before you prune", s.pathOf(name), err)
	case errNewer:
		return nil, fmt.Errorf("%s: %w", s.pathOf(name), err)
	}
	return list, nil
}

// ownerOn returns the name that an owner has on a site, and the script that stores what the site's list lacks. If
// its repository cannot be told, it gets a name that none of those has.
func (d *Description) ownerOn(s Site) (owner string, store sh.Script) {
	stored, err := d.repositoriesOn(s)
	if err != nil {
		return digest(d.owner, "damaged"), ""
	}
	list, index := stored.add(d.repository)
	if list.format() != stored.format() {
		store = writeClaims(d.owner+repositoriesSuffix, list.format())
	}
	if index == 0 {
		return d.owner, store
	}
	return digest(d.owner, fmt.Sprint(index)), store
}

// ownersOn returns the owners of the run that have a list on a site, by their names there. Where that is not
// their usual name, the usual one has nil.
func (b *Book) ownersOn(s Site) map[string]*Description {
	owners := map[string]*Description{}
	for name := range s.Record.Claims {
		usual, isList := strings.CutSuffix(name, repositoriesSuffix)
		d := b.byOwner[usual]
		if isList && d != nil {
			owner, _ := d.ownerOn(s)
			owners[usual] = nil
			owners[owner] = d
		}
	}
	return owners
}
