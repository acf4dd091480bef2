package forecast

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// doubt makes a resource unknown. It reports false if too little is known of its name.
func (v *View) doubt(r effect.Resource) bool {
	if r.Kind == effect.Mentioned {
		r.Kind = effect.Tree
	}
	if r.Kind != effect.Path && r.Kind != effect.Tree {
		v.mark(r, mark{cause: v.title, id: v.markOf(r).id})
		return true
	}
	known, _, cut := strings.Cut(r.Name, effect.Wildcard)
	tree := cut || r.Kind == effect.Tree
	if cut {
		known = path.Dir(known)
	}
	if path.IsAbs(known) && !(tree && isShared(known)) {
		v.doubtFile(known, tree, maxLinks)
		return true
	}
	if p, ok := patternOf(r.Name); ok && !isFile(r) {
		p.cause = v.title
		v.own.patterns = append(v.own.patterns, p)
	}
	return false
}

// isShared reports whether a directory holds the files of many programs. A task that names it adds
// or alters some of them, and says nothing about the others.
func isShared(dir string) bool {
	return slices.Contains([]string{
		"/", "/bin", "/boot", "/etc", "/home", "/lib", "/mnt", "/opt", "/root", "/run", "/sbin", "/srv", "/tmp", "/usr", "/usr/bin", "/usr/lib",
		"/usr/local", "/usr/local/bin", "/usr/sbin", "/usr/share", "/var", "/var/lib", "/var/log", "/var/tmp",
	}, path.Clean(dir))
}

// doubtFile makes a path unknown, with the missing directories above it and all that it may lead to.
func (v *View) doubtFile(name string, tree bool, links int) {
	at, rest, _ := v.walkUntil(name, false, func(at place) bool { return at.Type == effect.Absent && !at.hidden })
	e := entry{cause: v.title, key: at.key, unknown: true, cleared: v.own.entries[at.Path].cleared}
	switch {
	case at.doubt != nil:
		e.targets = at.doubt.targets
	case at.Type == effect.Link:
		e.targets = []string{at.Target}
	}
	if at.key != "" && (at.Type != effect.Absent || at.hidden) {
		at.unknown = true
		v.update(at)
	}
	if entered := !tree && (at.Type == effect.Directory || at.hidden); !entered && at.doubt == nil {
		put(&v.own.entries, at.Path, e)
	}
	for _, target := range e.targets {
		if !path.IsAbs(target) {
			target = path.Dir(at.Path) + "/" + target
		}
		if links > 0 {
			v.doubtFile(target+"/"+rest, tree, links/len(e.targets)-1)
		}
	}
}

// mayLead notes that an unknown name may be a link, through which a later task alters the target.
func (v *View) mayLead(name, target string) {
	at, _ := v.walk(name, false)
	if at.doubt == nil || slices.Contains(at.doubt.targets, target) {
		return
	}
	e := *at.doubt
	e.targets, e.cleared = append(slices.Clip(e.targets), target), v.own.entries[at.Path].cleared
	put(&v.own.entries, at.Path, e)
}
