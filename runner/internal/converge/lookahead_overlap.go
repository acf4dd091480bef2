package converge

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// ancestry returns an absolute path after the directories above it, but for the root.
func ancestry(name string) (all []string) {
	for i := 1; i < len(name); i++ {
		if name[i] == '/' {
			all = append(all, name[:i])
		}
	}
	return append(all, name)
}

// components is like [ancestry], with only the last element of each path.
func components(name string) []string { return strings.Split(strings.TrimPrefix(name, "/"), "/") }

// pathSet is a set of paths, each given as its [ancestry] or as its [components].
type pathSet struct{ ends, all map[string]bool }

// add says with whole that all below the path counts, too.
func (p *pathSet) add(keys []string, whole bool) {
	if whole {
		set(&p.ends, keys[len(keys)-1], true)
	}
	for _, key := range keys {
		set(&p.all, key, true)
	}
}

// overlaps reports whether a path is one of the set, or is above or below one.
func (p *pathSet) overlaps(keys []string) bool {
	return p.all[keys[len(keys)-1]] || slices.ContainsFunc(keys, func(key string) bool { return p.ends[key] })
}

// alterations finds the files of the control node that some edits may alter. A host may be the control node
// under another name, or share a file system with it at another place. So only the last element of a path
// counts, and whether the file looks the same.
type alterations struct {
	byName   map[string][]priorFile
	shared   []priorFile // files with several names
	created  pathSet
	relinked bool // a link is replaced or removed
}

// priorFile is what an edit has found.
type priorFile struct {
	kind effect.Type
	size int64
}

func (a *alterations) add(e program.Edit) {
	was := priorFile{kind: e.Was}
	switch e.Was {
	case effect.Regular:
		was.size = e.Size
		if e.Links > 1 && !slices.Contains(a.shared, was) {
			a.shared = append(a.shared, was)
		}
	case effect.Absent:
		a.created.add(components(e.Path), false)
	case effect.Link:
		a.relinked = true
	}
	if name := path.Base(e.Path); !slices.Contains(a.byName[name], was) {
		set(&a.byName, name, append(a.byName[name], was))
	}
}

// concern reports whether any of the paths may be affected, which need not exist.
func (a *alterations) concern(sources []string) bool {
	return len(a.byName) > 0 && slices.ContainsFunc(sources, a.concerns)
}

func (a *alterations) concerns(source string) bool {
	info, err := os.Stat(source)
	if err != nil {
		_, missing := os.Lstat(source)
		return missing == nil || a.created.all[filepath.Base(source)] || a.onTheWay(source)
	}
	resolved, err := filepath.EvalSymlinks(source)
	if err != nil || !info.Mode().IsRegular() {
		return true
	}
	hardLinked := slices.ContainsFunc(a.shared, func(f priorFile) bool { return f.mayBe(source) })
	if hardLinked || a.onTheWay(source) {
		return true
	}
	return resolved != source && (a.relinked || a.onTheWay(resolved))
}

func (a *alterations) onTheWay(source string) bool {
	return slices.ContainsFunc(ancestry(source), func(name string) bool {
		return slices.ContainsFunc(a.byName[path.Base(name)], func(f priorFile) bool { return f.mayBe(name) })
	})
}

// mayBe reports whether a path of the control node looks like the file.
func (f priorFile) mayBe(name string) bool {
	switch info, err := os.Lstat(name); {
	case err != nil:
		return f.kind == effect.Absent
	case info.Mode().IsRegular():
		return f.kind == effect.Regular && (f.size < 0 || f.size == info.Size())
	}
	return f.kind != effect.Absent && f.kind != effect.Regular
}
