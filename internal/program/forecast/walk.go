package forecast

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// maxLinks is how many symbolic links Linux follows in one path.
const maxLinks = 40

// place is a path with no links above it, and what will be there.
type place struct {
	node
	key    string // of the node
	origin string // where the node is on disk, if it is not new
	via    string // the cause of the last change to a directory or a link on the way
	hidden bool   // the disk could not be read there

	doubt *entry // not nil if the name itself is unknown

	replaced bool // the disk says nothing of what is below it
	cleared  bool // nor does the shared layer
}

// walk finds a path. If it comes to an unknown name, it returns that place with an error.
func (v *View) walk(name string, follow bool) (place, error) {
	at, _, err := v.walkUntil(name, follow, func(place) bool { return false })
	return at, err
}

// walkUntil is like walk, but also ends at a place for which stop holds. It returns the rest of the path.
func (v *View) walkUntil(name string, follow bool, stop func(place) bool) (at place, rest string, err error) {
	root := place{key: diskKey("/")}
	root.File = effect.File{Path: "/", Type: effect.Directory}
	way, via, links := []place{root}, "", 0
	for rest = name; ; {
		var part string
		part, rest, _ = strings.Cut(strings.TrimLeft(rest, "/"), "/")
		dir := way[len(way)-1]
		switch {
		case part == "" && len(way) == 1:
			return v.root(), "", nil
		case part == "":
			dir.via = via
			return dir, "", nil
		case part == ".":
			continue
		case part == "..":
			way = way[:max(len(way)-1, 1)]
			continue
		}
		at = v.child(dir, part, rest)
		at.via = via
		if at.doubt != nil {
			return at, rest, &UnknownError{at.doubt.cause}
		} else if stop(at) {
			return at, rest, nil
		}
		if at.replaced {
			via = cmp.Or(at.cause, via)
		}
		if last := strings.Trim(rest, "/") == ""; at.Type != effect.Link || last && !follow {
			way = append(way, at)
			continue
		}
		links++
		if links > maxLinks {
			return at, rest, effect.ErrUnpredictable
		}
		rest = at.Target + "/" + rest
		if path.IsAbs(at.Target) {
			way = way[:1]
		}
	}
}

func (v *View) root() place {
	at := place{key: diskKey("/"), origin: "/"}
	at.File, at.hidden = v.disk.lstat("/", "")
	if n, ok := v.node(at.key); ok {
		at.node = n
	}
	return at
}

// child returns a name in a directory. Rest is what the caller will probably look up below it.
func (v *View) child(dir place, name, rest string) place {
	full := path.Join(dir.Path, name)
	at := place{key: diskKey(full), replaced: dir.replaced, cleared: dir.cleared}
	e, changed := v.own.entries[full]
	at.cleared = at.cleared || e.cleared
	if !changed && !dir.cleared {
		e, changed = v.machine.shared.entries[full]
	}
	switch {
	case changed:
		at.key, at.replaced, at.cause = e.key, true, e.cause
		if e.unknown {
			at.doubt = &e
		}
	case dir.hidden:
		at.hidden = true
	case dir.replaced:
		at.key = ""
	case dir.Type == effect.Directory:
		at.File, at.hidden = v.disk.lstat(full, rest)
		at.origin = full
		if at.Type == effect.Regular && at.Links > 1 {
			at.key = at.Inode
		}
	}
	if n, ok := v.node(at.key); ok && (at.Type == effect.Absent || !n.unknown) {
		at.node, at.origin = n, n.Path
	} else if ok {
		at.unknown, at.cause = true, n.cause
	}
	if cause := v.causeByPattern(full); cause != "" && at.doubt == nil {
		at.doubt = &entry{cause: cause, key: at.key, unknown: true}
	}
	at.Path = full
	if at.Type == effect.Absent && !at.hidden {
		at.Blocked = dir.Blocked || dir.Type != effect.Directory && dir.Type != effect.Absent
		at.Orphan = dir.Type != effect.Directory
	}
	return at
}

// diskKey returns the key of a node that is on disk, and has only this name there.
func diskKey(path string) string { return "disk " + path }

func (f *Forecast) node(key string) (node, bool) {
	n, ok := f.own.nodes[key]
	if !ok {
		n, ok = f.machine.shared.nodes[key]
	}
	return n, ok
}

// find is like walk, but fails unless all is known about the place.
func (v *View) find(name string, follow bool) (place, error) {
	at, err := v.walk(name, follow)
	switch {
	case err != nil:
		return at, err
	case at.unknown:
		return at, &UnknownError{at.cause}
	case at.hidden || !path.IsAbs(name):
		return at, effect.ErrUnpredictable
	}
	return at, nil
}
