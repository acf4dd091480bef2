package buildreads

import (
	"fmt"
	"path"
	"runtime/debug"
	"slices"
	"strings"

	xtrace "golang.org/x/exp/trace"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
)

// stack is a way to reach an open.
type stack struct {
	calls    string
	line     string // of the user's code; empty if hrun opens the file for its own purposes
	program  bool
	mayWrite bool
}

func (s stack) isUsers() bool { return s.line != "" }

func (m modules) countByStack(all []fileaccess.Call) counts[stack] {
	found := counts[stack]{}
	for _, c := range all {
		frames, caller := m.callerOf(c)
		if caller < 0 || c.Action == fileaccess.Other {
			continue
		}
		s := stack{calls: fmt.Sprint(frames), line: m.userLine(frames[caller:]), program: c.Action == fileaccess.Starts}
		s.mayWrite = mayWrite(frames[:caller+1])
		found.add(s, c.Mark)
	}
	return found
}

// accessOfUser leaves out what the program asks hrun to read.
func (m modules) accessOfUser(all []fileaccess.Call) (most fileaccess.Kind) {
	for _, c := range all {
		frames, caller := m.callerOf(c)
		if caller >= 0 && !program.IsOwn(frames[caller].Func) {
			most = max(most, c.Kind())
		}
	}
	return most
}

// callerOf returns the frames within the build, and the index of the first that is not from Go's library. That
// is -1 if there is none, or if the call is irrelevant.
func (m modules) callerOf(c fileaccess.Call) (frames []xtrace.StackFrame, caller int) {
	frames = withinBuild(c.Stack)
	caller = slices.IndexFunc(frames, func(f xtrace.StackFrame) bool { return m.has(f.Func) })
	if isIrrelevant(frames[:caller+1]) {
		return frames, -1
	}
	return frames, caller
}

// mayWrite takes the same frames as isIrrelevant. A trace does not have the flags of an open.
func mayWrite(frames []xtrace.StackFrame) bool {
	has := func(names ...string) bool {
		return slices.ContainsFunc(frames, func(f xtrace.StackFrame) bool { return slices.Contains(names, f.Func) })
	}
	return has("os.OpenFile", "os.(*Root).OpenFile") && !has("os.Open", "os.(*Root).Open", program.Module+"tasks/file.Local")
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

// modules has the paths of this program's modules. They tell its code from Go's library, even if a path has no dot.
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
	return slices.ContainsFunc(m, func(module string) bool {
		rest, found := strings.CutPrefix(function, module)
		return found && hasAnyPrefix(rest, ".", "/", "_test.")
	})
}

func hasAnyPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}
