package prune

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Book has the descriptions of all hosts of a run.
type Book struct {
	scope        []string
	formerScopes [][]string // see [Book.AddFormerScope]
	repository   repository

	mu            sync.Mutex
	byOwner       map[string]*Description
	byFormerOwner map[string]*Description

	byMachine map[string][]*Description // those that have tasks there; see [Book.Close]
}

// NewBook returns an empty book for a run from a checkout, which may be zero. The [Scope] tells its claims from those
// of the project's other runs.
func NewBook(from gitrepo.Checkout, scope ...string) *Book {
	return &Book{
		scope: scope, repository: repositoryOf(from),
		byOwner: map[string]*Description{}, byFormerOwner: map[string]*Description{}, byMachine: map[string][]*Description{},
	}
}

// Of returns the description of a host, which belongs to a project. The origin tells that from other projects
// of its name, and may be empty. Hosts may call it at the same time.
func (b *Book) Of(project, origin, host string) *Description {
	scope := b.scope
	if origin != "" {
		scope = append(slices.Clip(scope), "origin "+origin)
	}
	owner := digest(project, host, digest(scope...))
	b.mu.Lock()
	defer b.mu.Unlock()
	d := b.byOwner[owner]
	if d == nil {
		d = &Description{
			owner: owner, host: host, repository: b.repository,
			managed: map[string]map[effect.Resource]*use{host: {}}, needed: map[effect.Resource]bool{},
			ran: map[Key]bool{}, named: map[Key]bool{}, doubts: map[Key]bool{}, patterns: map[string]bool{}, awaited: map[any][]Key{},
		}
		b.byOwner[owner] = d
	}
	for _, former := range b.formerScopes {
		b.byFormerOwner[digest(project, host, digest(former...))] = d
	}
	return d
}

// digestLength is that of each half of the name of a file of claims: the owner, and the machine.
const digestLength = 20

func digest(parts ...string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(stable.Quote(parts))))[:digestLength]
}

// Close ends the descriptions. From then on, the book is only read.
func (b *Book) Close() {
	for _, owner := range slices.Sorted(maps.Keys(b.byOwner)) {
		d := b.byOwner[owner]
		for _, keys := range d.awaited {
			d.Doubt(keys...)
		}
		for machine := range d.managed {
			b.byMachine[machine] = append(b.byMachine[machine], d)
		}
	}
}

// Site is one record, as a run reaches it.
type Site struct {
	Record  *hostrecord.Record
	Name    string   // of its machine in the inventory
	Aliases []string // the names that the run may have for the machine, including that one
	OverSSH bool     // a new login there tests sshd

	Records []*hostrecord.Record // of all accounts that the run has used there
}

// isChanged reports whether hrun has changed a path, in any account.
func (s Site) isChanged(name string) bool {
	return slices.ContainsFunc(s.Records, func(r *hostrecord.Record) bool {
		_, found := r.Path(name)
		return found
	})
}

// file is the claims of one owner, under one name of the machine.
type file struct {
	name     string
	claims   []claim
	err      error
	owner    *Description // nil unless it takes part in the run
	isHere   bool         // it is for the site's own name
	isFormer bool         // it has the owner's former scope

	isDropped bool // see [droppedSuffix]
}

// fileOn returns the name of the owner's file of claims on a site.
func (d *Description) fileOn(s Site) string {
	owner, _ := d.ownerOn(s)
	return owner + digest(s.Name)
}

func (b *Book) files(s Site) (all []file) {
	machine := digest(s.Name)
	listed := b.ownersOn(s)
	for _, name := range slices.Sorted(maps.Keys(s.Record.Claims)) {
		if len(name) != 2*digestLength { // such as one that was being written
			continue
		}
		f := file{name: name, isHere: name[digestLength:] == machine}
		f.claims, f.err = parseClaims(s.Record.Claims[name])
		d, isListed := listed[name[:digestLength]]
		if !isListed {
			d, f.isFormer = b.ownerOf(name[:digestLength], f.claims)
		}
		f.owner = d
		all = append(all, f)
	}
	return all
}

// Store returns the script with which an apply stores what it has described on a site, or "" if that is nothing new.
func (b *Book) Store(s Site, by hostrecord.Run, mask func(string) string) sh.Script {
	script := s.Record.NoteInSync(by, b.findings(s), mask) + b.storeClaims(s)
	if script == "" {
		return ""
	}
	return hostrecord.Create + script
}

// findings returns what the run has found at the paths that it manages on a site.
func (b *Book) findings(s Site) (found hostrecord.Findings) {
	all := map[string]use{}
	for _, d := range b.byMachine[s.Name] {
		for r, u := range d.managed[s.Name] {
			if isPath(r) {
				sum := all[r.Name]
				all[r.Name] = use{changed: sum.changed || u.changed, planned: sum.planned || u.planned, isOwn: sum.isOwn || u.isOwn}
			}
		}
	}
	for name, u := range all {
		hasLeftOut := func(d *Description) bool { return d.Incomplete || d.mayManage(name) }
		switch {
		case u.changed || s.isChanged(name):
			found.Changed = append(found.Changed, name)
		case u.planned || !u.isOwn:
		case slices.ContainsFunc(b.byMachine[s.Name], hasLeftOut):
			found.Partly = append(found.Partly, name)
		default:
			found.InSync = append(found.InSync, name)
		}
	}
	return found
}

// storeClaims returns the script that brings a site's claims up to date, or "" if they are.
func (b *Book) storeClaims(s Site) sh.Script {
	stored := map[*Description]file{}
	former := map[*Description][]file{}
	elsewhere := map[effect.Resource]bool{}
	for _, d := range b.byMachine[s.Name] {
		stored[d] = file{name: d.fileOn(s)}
	}
	files := b.files(s)
	for _, f := range files {
		switch {
		case f.owner == nil:
			for _, c := range f.claims {
				elsewhere[c.Resource] = true
			}
		case f.isHere && f.isFormer:
			former[f.owner] = append(former[f.owner], f)
		case f.isHere:
			stored[f.owner] = f
		}
	}
	var lists, writes, releases []sh.Script
	dropped := b.droppedClaims(s, files)
	confirmed := map[effect.Resource]bool{}
	for d, f := range stored {
		if f.err == errNewer {
			continue
		}
		moved, rewrites := d.takeOver(s, former[d])
		claims, released := d.renew(s, slices.Concat(moved, f.claims), elsewhere)
		dropped[f.name] = append(dropped[f.name], released...)
		for _, c := range claims {
			confirmed[c.Resource] = true
		}
		_, list := d.ownerOn(s)
		if list != "" && len(claims) > 0 {
			lists = append(lists, list)
		}
		text := formatClaims(claims)
		if text != formatClaims(f.claims) || f.err != nil || rewrites != nil {
			writes = append(writes, writeClaims(f.name, text))
			releases = append(releases, rewrites...)
		}
	}
	slices.Sort(lists)
	slices.Sort(writes)
	slices.Sort(releases)
	// In this order, a claim is in its new file before it leaves the old one.
	scripts := slices.Concat(lists, storeDropped(s, dropped, confirmed), writes, releases)
	if len(scripts) == 0 {
		return ""
	}
	return "{ [ -d claims ] || mkdir claims; } && cd claims || exit\n" + sh.Lines(scripts...)
}

func writeClaims(name, text string) sh.Script {
	return "printf %s " + sh.Word(text) + " >.new$$ && mv -f .new$$ " + sh.Word(name) + " || { rm -f .new$$; exit 1; }"
}

// renew returns the claims that a host has on a site after the run, and those that it leaves to other owners.
// Elsewhere has the resources that the owners outside the run claim.
func (d *Description) renew(s Site, old []claim, elsewhere map[effect.Resource]bool) (claims, dropped []claim) {
	managed := d.managed[s.Name]
	earlier := map[effect.Resource]claim{}
	for _, c := range old {
		u := managed[c.Resource]
		switch {
		case u != nil:
			earlier[c.Resource] = c
			if !u.replaces(c) && d.inDoubt(c) {
				claims = append(claims, d.confirmed(c, c, u))
			}
		case len(d.otherPlaces(c)) > 0 && (elsewhere[c.Resource] || mayBeLeftover(s.Record, c)):
			if d.hasDropped(c) {
				c.places = d.otherPlaces(c) // so that the last place can release it
			}
			claims = append(claims, c)
		case elsewhere[c.Resource] && d.releases(c): // so that the last owner can release it
			dropped = append(dropped, c)
		case d.inDoubt(c) || mayBeLeftover(s.Record, c):
			claims = append(claims, c)
		}
	}
	for r, u := range managed {
		for _, m := range u.makers {
			claims = append(claims, d.confirmed(claim{Resource: r, Maker: m}, earlier[r], u))
		}
	}
	return claims, dropped
}

// replaces reports whether the task of a claim still manages its resource.
func (u *use) replaces(c claim) bool {
	return slices.ContainsFunc(u.makers, func(m Maker) bool { return m.Task == c.Task })
}

// confirmed returns a claim with what an earlier one and this run know of its resource.
func (d *Description) confirmed(c, earlier claim, u *use) claim {
	c.changed = !isPath(c.Resource) && (earlier.changed || u.changed)
	c.variants = withKey(earlier.variants, d.Variant)
	c.places = withKey(earlier.places, d.placeKey())
	return c
}
