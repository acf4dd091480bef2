package planinput

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/subpath"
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
	case t.isState(path) && !t.hasUnreviewed(path):
		return pass
	case t.isState(path), t.isOfTool(path):
		return t.judgeJobFile(how)
	case t.use == read && !g.isTop(t.tree.Path):
		return refuse
	case then.Output, IsPlan(path), isOwnOutput(path):
		return pass
	case then.InUse, g.isJobFile(path, how):
		return t.judgeJobFile(how)
	case t.use != read && isJobOutput(path):
		return warn
	case g.isTracked(path):
		return refuse
	case t.tree.Filtered && (isLog(path) || isInHiddenDirectory(path, t.tree.Path)):
		return t.judgeJobFile(how)
	case t.use != read && g.isHidden(path):
		if how == removed {
			return pass
		}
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
	case isDirectory(path) && !t.hasUnreviewed(path): // as with --exclude='.ci/*'
		return warn
	}
	return refuse
}

// judgeJobFile is for a file that differs between any two jobs, so that a refusal would stop them all.
func (t *treeComparison) judgeJobFile(how string) verdict {
	if t.use == read && how != removed {
		return warn
	}
	return pass
}

// isJobFile reports whether a file that differs seems to be output of this job, or of the one that made the plan.
func (g *Guard) isJobFile(path, how string) bool {
	if g.isTracked(path) {
		return isJobOutput(path) && g.extent.inUse(path)
	}
	isEdited := how == changed && g.Snapshot.OpenLogs
	return g.extent.inUse(path) || isReport(path) || isLog(path) && !isEdited
}

// isOfTool reports whether a path is in something that tools leave in a checkout, and that the work does not name.
func (t *treeComparison) isOfTool(path string) bool {
	for above := path; len(above) > len(t.tree.Path); above = filepath.Dir(above) {
		if t.guard.isClutter(above) {
			return !t.guard.isTracked(path)
		}
	}
	return false
}

func (g *Guard) isClutter(path string) bool {
	return g.extent.IsClutter(filepath.Base(path)) || isForeign(path, false)
}

// isHidden reports whether a path, or a directory above it, is [entry.Hidden].
func (g *Guard) isHidden(path string) bool {
	return g.planned(path).Hidden || path != filepath.Dir(path) && g.isHidden(filepath.Dir(path))
}

// isInHiddenDirectory reports whether a path is at or below a hidden directory that is directly in top.
func isInHiddenDirectory(path, top string) bool {
	name, _, _ := strings.Cut(strings.TrimPrefix(path, top+"/"), "/")
	return strings.HasPrefix(name, ".") && isDirectory(filepath.Join(top, name))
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
	return slices.ContainsFunc(g.extent.workspaces(), func(top string) bool { return Within(path, top) && g.isTracked(top) })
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

// isToolDirectory reports whether each job fills a directory anew, with other content.
func isToolDirectory(path string) bool {
	name := filepath.Base(path)
	isCache := name[0] == '.' && (strings.HasSuffix(name, "cache") || strings.HasPrefix(name, ".venv"))
	isKnown := slices.Contains([]string{".ansible", ".gradle", ".m2", ".npm", ".terraform", ".tox"}, name)
	return (isCache || isKnown || isForeign(path, false) || isBookkeeping(name)) && isDirectory(path)
}

// isBookkeeping reports whether a name belongs to version control or to hrun.
func isBookkeeping(name string) bool {
	return slices.Contains([]string{".git", ".hg", ".svn", ".hrun"}, name)
}

func isJobOutput(path string) bool { return IsByproduct(path) || isReport(path) || isOwnOutput(path) }

// inUse reports whether the job seems to be writing a file, as it does if its output goes there.
func (e *Extent) inUse(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	if (isLog(path) || info.Size() == 0) && e.isInWorkspace(path) {
		isOpen, known := hasWriter(path)
		if isOpen || !known && isLog(path) && time.Since(info.ModTime()) < time.Minute {
			return true
		}
	}
	if e.Since.IsZero() {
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

// Within reports whether a path is a directory or lies below it. The root contains only itself, or the whole machine
// would be part of a project in it.
func Within(path, dir string) bool { return path == dir || dir != "/" && subpath.Within(path, dir) }
