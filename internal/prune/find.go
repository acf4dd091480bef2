package prune

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Leftover is something that is on a host, and that no task describes any more.
type Leftover struct {
	Kind string // "file", "link", "directory", "unit", "user", "group" or "package"; "path" for another type
	Name string // a path has no links above it
	Task string // that has last changed a path

	Kept    string  // why it is not pruned; empty if it may be
	Removal Removal // unless it is Kept
}

// Probe runs read-only scripts on a site in one round trip, and returns their output. It fails if one does.
type Probe func(scripts ...sh.Script) ([]string, error)

// Find returns the leftovers of a site, each directory after what is in it. It only asks the host if a
// claim has lapsed.
func (b *Book) Find(s Site, probe Probe) ([]Leftover, error) {
	kept := b.described(s)
	var lapsed []claim
	var unreadable error
	for _, f := range b.files(s) {
		if f.err != nil {
			unreadable = fmt.Errorf("%s: %w", path.Join(s.Record.Dir, "claims", f.name), f.err)
		}
		for _, c := range f.claims {
			switch {
			case f.owner == nil || !f.owner.releases(c):
				kept[c.Resource] = true
			case f.isHere:
				lapsed = append(lapsed, c)
			}
		}
	}
	lapsed = slices.DeleteFunc(lapsed, func(c claim) bool { return kept[c.Resource] || !c.changed && !isRecorded(s.Record, c) })
	if len(lapsed) == 0 || unreadable != nil {
		return nil, unreadable
	}
	paths, err := unneededPaths(s.Record, lapsed, kept, probe)
	if err != nil {
		return nil, err
	}
	return inspect(paths, namedOnly(lapsed), probe)
}

// described returns all that the run manages or needs on a site's machine.
func (b *Book) described(s Site) map[effect.Resource]bool {
	all := map[effect.Resource]bool{}
	need := func(d *Description) { maps.Copy(all, d.needed) }
	for _, name := range s.Aliases {
		for _, d := range b.byMachine[name] {
			need(d)
			for r := range d.managed[name] {
				all[r] = true
			}
		}
	}
	for name := range s.Record.Claims { // its delegated tasks may all have been left out
		if d := b.byOwner[name[:min(len(name), digestLength)]]; d != nil {
			need(d)
		}
	}
	return all
}

// candidate is a path that hrun has changed, and that nothing needs.
type candidate struct {
	hostrecord.Latest
	isParent bool // no task has named it
	isDated  bool // see [hasDate]
}

// unneededPaths returns the paths of lapsed claims, and the directories that hrun has created above them,
// unless something that is kept leads there. Each directory comes after what is in it.
func unneededPaths(r *hostrecord.Record, lapsed []claim, kept map[effect.Resource]bool, probe Probe) ([]candidate, error) {
	var names []string
	for _, c := range lapsed {
		if isPath(c.Resource) && !isRemoved(r, c) {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	all := slices.Clone(names)
	for resource := range kept {
		if isPath(resource) {
			all = append(all, resource.Name)
		}
	}
	outputs, err := probe(linksScript(all))
	if err != nil {
		return nil, err
	}
	links, err := parseLinks(outputs[0])
	if err != nil {
		return nil, err
	}
	needed := pathSet{paths: map[string]bool{"/": true}, trees: map[string]bool{}}
	for resource := range kept {
		if isPath(resource) {
			needed.add(links, resource.Name, resource.Kind == effect.Tree)
		}
	}
	found := map[string]candidate{}
	for _, name := range names {
		own := links.physical(name)
		for p := own; !needed.has(p); p = path.Dir(p) {
			latest, known := r.Paths[p]
			_, seen := found[p]
			isOwn := known && p == own && latest.Left.Type != hostrecord.Absent
			isParent := known && !seen && latest.Created && latest.Left.Type == hostrecord.Directory
			if isOwn || isParent {
				found[p] = candidate{Latest: latest, isParent: !isOwn, isDated: hasDate(r, p)}
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), childrenFirst), nil
}

// isRemoved reports whether hrun has removed a path, and no directory that it has created for it is left.
func isRemoved(r *hostrecord.Record, c claim) bool {
	latest, _ := r.Path(path.Clean(c.Name))
	parent := r.Paths[path.Dir(latest.Path)]
	return latest.Left.Type == hostrecord.Absent && !(parent.Created && parent.Left.Exists())
}

// childrenFirst sorts by name, but with each directory after the paths below it.
func childrenFirst(a, b candidate) int { return cmp.Compare(a.Path+"/\xff\xff", b.Path+"/\xff\xff") }

// namedOnly returns the resources other than paths, sorted.
func namedOnly(lapsed []claim) (all []effect.Resource) {
	for _, c := range lapsed {
		if !isPath(c.Resource) {
			all = append(all, c.Resource)
		}
	}
	slices.SortFunc(all, func(a, b effect.Resource) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return slices.Compact(all)
}

// inspect returns those of the paths and the other resources that are still there.
func inspect(paths []candidate, others []effect.Resource, probe Probe) (all []Leftover, _ error) {
	children := map[string][]string{}
	removals := make([]Removal, len(paths))
	var scripts []sh.Script
	for i, c := range paths {
		removals[i] = Removal{Path: c.Path, Left: c.Left, After: children[c.Path]}
		dir := path.Dir(c.Path)
		children[dir] = append(children[dir], path.Base(c.Path))
		scripts = append(scripts, removals[i].Probe())
	}
	for _, r := range others {
		scripts = append(scripts, presence(r))
	}
	if len(scripts) == 0 {
		return nil, nil
	}
	outputs, err := probe(scripts...)
	if err != nil {
		return nil, err
	}
	occupied := map[string]bool{}
	for i, c := range paths {
		now, err := parseSighting(outputs[i])
		if err != nil {
			return nil, err
		}
		if !now.Exists() {
			continue
		}
		now.occupied = now.occupied || occupied[c.Path]
		l := Leftover{Kind: kindOf(now.Type), Name: c.Path, Task: c.Task, Removal: removals[i]}
		l.Kept = cmp.Or(c.objection(), removals[i].objection(now))
		if l.Kept != "" {
			occupied[path.Dir(c.Path)] = true
		}
		if l.Kept == "" || !c.isParent {
			all = append(all, l)
		}
	}
	for i, r := range others {
		if outputs[len(paths)+i] == "present\n" {
			all = append(all, Leftover{Kind: string(r.Kind), Name: r.Name, Kept: "only files, links and directories are pruned"})
		}
	}
	return all, nil
}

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

// objection returns why the history of a path rules out its removal, or "".
func (c candidate) objection() string {
	switch {
	case !c.Created:
		return "it existed before hrun changed it"
	case !c.Left.Known():
		return "the run that last changed it did not finish"
	case len(c.Run.Sources) == 0:
		return "an ad hoc command or a program has changed it"
	case c.Edited:
		return edited
	case c.isDated:
		return "its name has a date, like that of a backup or a release"
	}
	return ""
}

// presence returns a script that prints "present" for an account, an installed package, or a unit that is
// enabled or running.
func presence(r effect.Resource) sh.Script {
	test := `systemctl -q is-enabled -- "$1" || systemctl -q is-active -- "$1" || rc-service "$1" status`
	switch r.Kind {
	case effect.User:
		test = `id -u -- "$1"`
	case effect.Group:
		test = `getent group -- "$1" || cut -d: -f1 /etc/group | grep -Fx -e "$1"`
	case effect.Package:
		test = `dpkg-query -W -f '${Status}\n' -- "$1" | grep ' installed$' || rpm -q -- "$1" || apk info -e -- "$1" || pacman -Q -- "$1"`
	}
	return "set -- " + sh.Word(r.Name) + "\nif { " + sh.Script(test) + "; } >/dev/null 2>&1; then echo present; fi"
}
