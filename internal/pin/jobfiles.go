package pin

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A checkout has the files of the project, and those of the job: its plan, its logs, its credentials and
// what it has built. The latter differ between any two jobs. This file tells them apart.

// verdict is what becomes of a difference.
type verdict int

const (
	refuse verdict = iota
	warn
	pass
)

// judge decides about a path that differs from the plan, and that the run has not written.
func (t *treeComparison) judge(path string, then entry, how string) verdict {
	g := t.guard
	switch {
	case t.isState(path):
		return pass
	case t.use == read && !g.isTop(t.tree.Path):
		return refuse
	case then.InUse:
		return pass
	case isJobOutput(path):
		return t.judgeJobOutput(path)
	case g.isTracked(path):
		return refuse
	case g.extent.inUse(path):
		return pass
	case then.Hidden && how == changed && t.use != read:
		return warn
	case t.use == unknown:
		return g.judgeUnnamed(path, then, how)
	}
	dir := filepath.Dir(path)
	switch {
	case how == removed && (g.isTop(dir) || then.Mode.IsDir()):
		return pass
	case how != added || !g.isTop(dir):
		return refuse
	case t.use == mentioned || slices.Contains(g.extent.Outputs, path):
		return pass
	case g.isIgnored(path) || isToolDirectory(path) || g.isJobDirectory(path):
		return warn
	}
	return refuse
}

// judgeJobOutput is for a plan, a log or a report. If git tracks a log or a report, it may be a file of the project.
func (t *treeComparison) judgeJobOutput(path string) verdict {
	g := t.guard
	switch {
	case !g.isTracked(path) || IsPlan(path) || isOwnOutput(path) || g.extent.inUse(path):
		return pass
	case t.use == read:
		return refuse
	}
	return warn
}

// judgeUnnamed is for a path that git does not track, and that only an unknown program may read.
func (g *Guard) judgeUnnamed(path string, then entry, how string) verdict {
	dir := filepath.Dir(path)
	inGit := g.isInGit(path)
	atTop := slices.Contains(g.extent.workspaces(), dir)
	switch {
	case slices.Contains(g.extent.Outputs, path), isForeign(path, atTop) && how != changed:
		return pass
	case how == removed && (inGit && !g.isTracked(dir) || g.planned(dir).Tracked || atTop || then.Mode.IsDir()):
		return pass
	case inGit && (atTop || !g.isTracked(dir) || g.isIgnored(path)):
		return warn
	case how == added && atTop, !atTop && g.isJobDirectory(dir), how == added && g.isJobDirectory(path):
		return warn
	}
	return refuse
}

// isInGit reports whether a path is in a project that git knows, or knew for the plan.
func (g *Guard) isInGit(path string) bool {
	return slices.ContainsFunc(g.extent.workspaces(), func(top string) bool { return isWithin(path, top) && g.isTracked(top) })
}

// isTracked reports whether git has a path, or had it for the plan.
func (g *Guard) isTracked(path string) bool {
	g.askGit()
	return g.tracked[path] || g.planned(path).Tracked
}

// isIgnored reports whether git ignores a path, or did so for the plan.
func (g *Guard) isIgnored(path string) bool {
	g.askGit()
	return g.ignored[path] || g.planned(path).Ignored || path != filepath.Dir(path) && g.isIgnored(filepath.Dir(path))
}

func (g *Guard) askGit() {
	g.asking.Do(func() {
		g.tracked = tracked(g.extent.workspaces())
		g.ignored = ignored(g.extent.workspaces())
	})
}

// isJobDirectory reports whether a directory has a plan in it, or nothing but logs and reports.
func (g *Guard) isJobDirectory(dir string) bool {
	children, err := os.ReadDir(dir)
	isPlan := func(child os.DirEntry) bool { return IsPlan(filepath.Join(dir, child.Name())) }
	isOther := func(child os.DirEntry) bool { return !isJobOutput(filepath.Join(dir, child.Name())) }
	return err == nil && !g.isTracked(dir) && (slices.ContainsFunc(children, isPlan) || !slices.ContainsFunc(children, isOther))
}

// isToolDirectory reports whether a path at the top is a directory whose content no snapshot has.
func isToolDirectory(path string) bool {
	e, _ := describe(path)
	return e.Mode.IsDir() && isForeign(path, true)
}

func isJobOutput(path string) bool { return IsByproduct(path) || isReport(path) || isOwnOutput(path) }

// inUse reports whether the job seems to be writing a file, as it does if its output goes there.
func (e *Extent) inUse(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || e.Since.IsZero() {
		return false
	}
	isRecent := info.ModTime().After(e.Since) && !info.ModTime().After(time.Now())
	return isRecent || isOwnOutput(path) || info.Size() == 0 && slices.Contains(e.Tops, filepath.Dir(path))
}

func isOwnOutput(path string) bool {
	file, err := os.Stat(path)
	return err == nil && slices.ContainsFunc([]string{"/dev/stdout", "/dev/stderr"}, func(stream string) bool {
		info, err := os.Stat(stream)
		return err == nil && os.SameFile(file, info)
	})
}

func isWithin(path, dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }
