package controlnode

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/planinput"
)

// exclusion is the --exclude patterns of tar, rsync or zip. In doubt, a file is not excluded.
type exclusion struct {
	patterns      []string
	isRsync       bool
	isZip         bool
	hasOtherRules bool // the program has options that select files in other ways
}

// isIncomplete reports whether the program may leave out more than [exclusion.matches] tells.
func (e exclusion) isIncomplete() bool {
	return e.hasOtherRules || slices.ContainsFunc(e.patterns, func(pattern string) bool {
		return strings.Contains(pattern, "**") || strings.Contains(pattern, "{") || strings.Contains(pattern, effect.Wildcard)
	})
}

// hasOption reports whether an argument starts with one of the prefixes.
func hasOption(args []string, prefixes ...string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(arg, prefix) })
	})
}

// readsExcept is [Work.Reads] for a program that leaves out some files.
func (w *Work) readsExcept(e exclusion, names ...string) {
	if e.patterns == nil && !e.hasOtherRules {
		w.Reads(names...)
		return
	}
	for _, name := range names {
		for _, path := range w.sources(name) {
			root := e.rootName(w.dir, name, path)
			excludes := func(file string, isDir bool) bool { return e.matches(root+strings.TrimPrefix(file, path), isDir) }
			w.found.Partial = append(w.found.Partial, planinput.Tree{Path: path, Excludes: excludes, Filtered: e.isIncomplete()})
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
	if e.isZip {
		return slices.ContainsFunc(e.patterns, func(pattern string) bool { return matchesInZip(pattern, name, isDir) })
	}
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
func (w *Work) rsyncExclusion(args []string) (e exclusion, rest []string) {
	for i, arg := range args {
		pattern, isJoined := strings.CutPrefix(arg, "--exclude=")
		file, isJoinedFile := strings.CutPrefix(arg, "--exclude-from=")
		switch {
		case isJoinedFile, i > 0 && args[i-1] == "--exclude-from":
			isComment := func(line string) bool { return line[0] == '#' || line[0] == ';' }
			e.patterns = append(e.patterns, slices.DeleteFunc(w.patternsIn(file), isComment)...)
		case isJoined, i > 0 && args[i-1] == "--exclude":
			e.patterns = append(e.patterns, pattern)
		case arg != "--exclude" && arg != "--exclude-from":
			rest = append(rest, arg)
		}
	}
	includes := func(pattern string) bool { return pattern == "!" || strings.HasPrefix(pattern, "+ ") }
	if slices.ContainsFunc(rest, overrulesExclusion) || slices.ContainsFunc(e.patterns, includes) {
		e.hasOtherRules = e.patterns != nil || slices.ContainsFunc(rest, selectsFiles)
		e.patterns = nil
	}
	e.isRsync = true
	return e, rest
}

func overrulesExclusion(arg string) bool {
	return selectsFiles(arg) || isOneOf(arg, "R", "--include", "--relative")
}

// selectsFiles reports whether an option of rsync may leave out files by itself.
func selectsFiles(arg string) bool {
	return isOneOf(arg, "fF", "--files-from", "--filter", "--include-from")
}

// isOneOf reports whether an argument has one of the short options, or is one of the long ones.
func isOneOf(arg, short string, long ...string) bool {
	if !strings.HasPrefix(arg, "--") {
		return strings.HasPrefix(arg, "-") && strings.ContainsAny(arg, short)
	}
	option, _, _ := strings.Cut(arg, "=")
	return slices.Contains(long, option)
}

// patternsIn returns the lines of a file that are not empty. The work reads that file too.
func (w *Work) patternsIn(name string) []string {
	w.Reads(name)
	info, err := os.Stat(w.join(name))
	isRewritten := len(w.inputs(name)) == 0
	if err != nil || isRewritten || !info.Mode().IsRegular() || info.Size() > maxScriptSize {
		return []string{"!"} // to rsync, unknown lines may overrule all other patterns, as this one does
	}
	text, _ := os.ReadFile(w.join(name)) // the command reports that
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
}

// zipExclusion splits the arguments of zip. A list of patterns ends at the next option, or at "@".
func zipExclusion(args []string) (e exclusion, operands []string) {
	e.isZip = true
	inList := false
	for _, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-") || arg == "@":
			inList = arg == "-x" || arg == "--exclude"
			e.hasOtherRules = e.hasOtherRules || !inList && hasOption([]string{arg}, "-x", "--exclude", "-i", "--include")
		case inList:
			e.patterns = append(e.patterns, arg)
		default:
			operands = append(operands, arg)
		}
	}
	limitsWildcards := func(arg string) bool {
		return slices.Contains([]string{"-nw", "-ws", "--no-wild", "--wild-stop-dirs"}, arg)
	}
	if slices.ContainsFunc(args, limitsWildcards) {
		e.hasOtherRules = e.hasOtherRules || e.patterns != nil
		e.patterns = nil
	}
	return e, operands
}

// matchesInZip compares the whole name, in which a wildcard also matches slashes. What is in a directory is
// left out only if the pattern ends with a wildcard.
func matchesInZip(pattern, name string, isDir bool) bool {
	if isDir {
		name += "/"
	}
	flat := func(text string) string { return strings.ReplaceAll(strings.TrimPrefix(text, "./"), "/", "\n") }
	matched, _ := filepath.Match(strings.ReplaceAll(flat(pattern), "[!", "[^"), flat(name)) // a bad pattern excludes nothing
	return matched && (!isDir || strings.HasSuffix(pattern, "*"))
}
