package firstreads

import (
	"fmt"
	"path"
	"runtime/debug"
	"slices"
	"strings"

	xtrace "golang.org/x/exp/trace"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/openwatch"
	"github.com/hrun-dev/hrun/internal/program"
)

// opens has the counts of one build.
type opens struct {
	byStack map[stack]int
	byPath  map[string]int
	watch   *openwatch.Watch
}

// stack is a way to reach an open.
type stack struct {
	calls        string
	line         string // of the user's code; empty if hrun opens the file for its own purposes
	stagesBefore int
	program      bool
}

// without returns what another build has opened less often.
func (o *opens) without(other *opens) opens {
	return opens{byStack: excess(o.byStack, other.byStack), byPath: excess(o.byPath, other.byPath)}
}

func (o *opens) hasUsers() bool {
	return o.has(func(s stack) bool { return s.line != "" })
}

func (o *opens) hasPrograms() bool {
	return o.has(func(s stack) bool { return s.program })
}

func (o *opens) has(test func(stack) bool) bool {
	for s := range o.byStack {
		if test(s) {
			return true
		}
	}
	return false
}

func excess[K comparable](counts, others map[K]int) map[K]int {
	more := map[K]int{}
	for key, n := range counts {
		if n > others[key] {
			more[key] = n - others[key]
		}
	}
	return more
}

// among returns the counts for the keys of another map.
func among[K comparable](counts, keys map[K]int) map[K]int {
	kept := map[K]int{}
	for key := range keys {
		kept[key] = counts[key]
	}
	return kept
}

func total[K comparable](counts map[K]int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
}

func (m modules) countByStack(all []fileaccess.Open) map[stack]int {
	counts := map[stack]int{}
	for _, o := range all {
		frames := withinBuild(o.Stack)
		caller := slices.IndexFunc(frames, func(f xtrace.StackFrame) bool { return m.has(f.Func) })
		if caller < 0 || isIrrelevant(frames[:caller+1]) {
			continue
		}
		s := stack{calls: fmt.Sprint(frames), stagesBefore: o.Mark, program: o.Program}
		s.line = m.userLine(frames[caller:])
		counts[s]++
	}
	return counts
}

// withinBuild leaves out the callers of a build, which differ from one to the next.
func withinBuild(frames []xtrace.StackFrame) []xtrace.StackFrame {
	end := slices.IndexFunc(frames, func(f xtrace.StackFrame) bool { return strings.HasSuffix(f.Func, "/recipes.Filter.build") })
	if end < 0 { // in another goroutine
		return frames
	}
	return frames[:end]
}

// isIrrelevant takes the frames up to the first that is not from Go's library. It reports true for that library's
// own caches, such as the root certificates, and for hrun's search for the source.
func isIrrelevant(frames []xtrace.StackFrame) bool {
	return slices.ContainsFunc(frames, func(f xtrace.StackFrame) bool {
		return hasAnyPrefix(f.Func, "sync.(*Once)", "net.", "time.", program.Module+"recipes.", program.Module+"internal/program.")
	})
}

// userLine returns the innermost line of a program's own code, or "" if that has not asked for the open.
func (m modules) userLine(frames []xtrace.StackFrame) string {
	asked := true
	for _, f := range frames {
		switch {
		case program.IsOwn(f.Func):
			asked = hasAnyPrefix(strings.TrimPrefix(f.Func, program.Module), "files.", "tasks/", "inventory.")
		case !m.has(f.Func):
		case asked:
			return fmt.Sprint(path.Join(path.Base(path.Dir(f.File)), path.Base(f.File)), ":", f.Line)
		default:
			return ""
		}
	}
	return ""
}

// modules are the paths of those in this program. Only they set its code apart from Go's library, since a
// module's path need not have a dot.
type modules []string

func programModules() modules {
	all := modules{"main"}
	if info, ok := debug.ReadBuildInfo(); ok {
		all = append(all, info.Main.Path)
		for _, m := range info.Deps {
			all = append(all, m.Path)
		}
	}
	return all
}

func (m modules) has(function string) bool {
	top, _, nested := strings.Cut(function, "/")
	if nested && strings.Contains(top, ".") { // also for a test, and without build information
		return true
	}
	return slices.ContainsFunc(m, func(module string) bool { return hasAnyPrefix(function, module+".", module+"/", module+"_test.") })
}

func hasAnyPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}
