package buildreads

import (
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

// quietTime is how long nothing else may read the files of a cache, since inotify does not say who has.
const quietTime = 100 * time.Millisecond

// Cache is what only one build has read. Here, a stage counts as added once it has delegated a write to this machine.
type Cache struct {
	Files    map[string]int // by path, the number of stages that the build had added before it read each
	Certain  bool           // those reads were the recipe's own, rather than those of hrun or another process
	Complete bool           // nothing shows that it has other files

	StagesBefore int    // the fewest before any of its reads
	Cause        string // as in "the code at site/site.go:12 reads a local file"
}

// cache is the state behind a [Cache].
type cache struct {
	stacks            counts[stack]  // of the user's code; empty without a trace
	files             counts[string] // as of the build that has filled it
	watch             *openwatch.Watch
	certain, complete bool
}

// newCache compares two builds in a row. It returns nil if the first has filled no cache.
func newCache(first, second *opens) *cache {
	c := &cache{files: counts[string]{}, watch: first.watch}
	read := first.byPath.without(second.byPath)
	for name := range read {
		c.files[name] = first.byPath[name]
	}
	if first.byStack == nil || second.byStack == nil {
		c.complete = true
		return c
	}
	opened := first.byStack.without(second.byStack)
	c.stacks = maps.Clone(opened)
	maps.DeleteFunc(c.stacks, func(s stack, _ count) bool { return !s.isUsers() })
	if len(c.stacks) == 0 {
		return nil
	}
	// The trace says how many files the cache has. If inotify has seen more, another process has read some.
	reads := read.total(func(string) bool { return true })
	atMost := opened.total(func(stack) bool { return true })
	atLeast := opened.total(func(s stack) bool { return !s.mayWrite })
	hasPrograms := opened.total(func(s stack) bool { return s.program }) > 0
	c.certain = !hasPrograms && reads <= atMost && !openwatch.AreRead(slices.Collect(maps.Keys(read)), quietTime)
	c.complete = c.certain && reads >= atLeast
	return c
}

func (c *cache) describe(inSource []cachedfile.Cache) Cache {
	knownDirs, knownPaths := map[string]bool{}, map[string]bool{}
	for _, known := range inSource {
		knownDirs[path.Dir(known.Line)] = true
		for _, name := range known.Paths {
			knownPaths[paths.Real(name)] = true
		}
	}
	found := Cache{Files: map[string]int{}, Certain: c.certain, StagesBefore: math.MaxInt, Cause: c.cause()}
	allKnown := true
	for s, opens := range c.stacks {
		found.StagesBefore = min(found.StagesBefore, opens.stagesBefore)
		allKnown = allKnown && knownDirs[path.Dir(s.line)]
	}
	found.Complete = c.complete || allKnown
	for name, reads := range c.files {
		if knownPaths[name] {
			continue
		}
		for _, alias := range append(c.watch.Aliases(name), name) {
			found.Files[alias] = reads.stagesBefore
		}
	}
	return found
}

func (c *cache) cause() string {
	if len(c.stacks) == 0 {
		return "Build seems to read a local file"
	}
	var lines []string
	action := " reads a local file"
	for s := range c.stacks {
		lines = append(lines, s.line)
		if s.program {
			action = " runs a program or reads a file"
		}
	}
	slices.Sort(lines)
	return "the code at " + strings.Join(slices.Compact(lines), " or ") + action
}
