package controlnode

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/pin"
)

// exclusion is the --exclude patterns of tar or rsync. In doubt, a file is not excluded.
type exclusion struct {
	patterns []string
	isRsync  bool
}

// readsExcept is [Work.Reads] for a program that leaves out some files.
func (w *Work) readsExcept(e exclusion, names ...string) {
	if e.patterns == nil {
		w.Reads(names...)
		return
	}
	for _, name := range names {
		for _, path := range w.sources(name) {
			root := e.rootName(w.dir, name, path)
			excludes := func(file string, isDir bool) bool { return e.matches(root+strings.TrimPrefix(file, path), isDir) }
			w.found.Partial = append(w.found.Partial, pin.Tree{Path: path, Excludes: excludes})
			if strings.Contains(strings.Join(e.patterns, ""), effect.Wildcard) {
				w.guessed = append(w.guessed, path)
			}
		}
	}
}

// rootName returns what the program calls a path that an operand stands for.
func (e exclusion) rootName(dir, operand, path string) string {
	switch {
	case e.isRsync && (strings.HasSuffix(operand, "/") || strings.HasSuffix(operand, ".")):
		return ""
	case e.isRsync:
		return "/" + filepath.Base(path)
	case !strings.ContainsAny(operand, "*?["):
		return strings.TrimRight(operand, "/")
	case filepath.IsAbs(operand):
		return path
	}
	name, _ := filepath.Rel(dir, path) // both are absolute
	if strings.HasPrefix(operand, "./") {
		return "./" + name
	}
	return name
}

// matches reports whether a pattern matches the name, or what follows one of its slashes.
func (e exclusion) matches(name string, isDir bool) bool {
	for _, pattern := range e.patterns {
		if e.isRsync && isDir {
			pattern = strings.TrimSuffix(pattern, "/")
		}
		rest := name
		if e.isRsync && !strings.HasPrefix(pattern, "/") {
			rest = strings.TrimPrefix(name, "/")
		}
		for ; rest != ""; _, rest, _ = strings.Cut(rest, "/") {
			matched, _ := filepath.Match(strings.ReplaceAll(pattern, "[!", "[^"), rest) // a bad pattern excludes nothing
			if matched {
				return true
			}
		}
	}
	return false
}

// rsyncExclusion splits the arguments of rsync. It returns no patterns if an option may overrule them.
func rsyncExclusion(args []string) (e exclusion, rest []string) {
	for i, arg := range args {
		pattern, isJoined := strings.CutPrefix(arg, "--exclude=")
		switch {
		case isJoined, i > 0 && args[i-1] == "--exclude":
			e.patterns = append(e.patterns, pattern)
		case arg != "--exclude":
			rest = append(rest, arg)
		}
	}
	includes := func(pattern string) bool { return pattern == "!" || strings.HasPrefix(pattern, "+ ") }
	if slices.ContainsFunc(rest, overrulesExclusion) || slices.ContainsFunc(e.patterns, includes) {
		e.patterns = nil
	}
	e.isRsync = true
	return e, rest
}

func overrulesExclusion(arg string) bool {
	if !strings.HasPrefix(arg, "--") {
		return strings.HasPrefix(arg, "-") && strings.ContainsAny(arg, "fFR")
	}
	option, _, _ := strings.Cut(arg, "=")
	return slices.Contains([]string{"--exclude-from", "--files-from", "--filter", "--include", "--include-from", "--relative"}, option)
}
