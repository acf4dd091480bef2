// Package pypath has the functions of Python's os.path and glob whose results differ from
// those of Go's packages.
package pypath

import (
	"cmp"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Join appends a name to a directory without cleaning either. An absolute name wins.
func Join(dir, name string) string {
	switch {
	case strings.HasPrefix(name, "/"):
		return name
	case dir == "" || strings.HasSuffix(dir, "/"):
		return dir + name
	}
	return dir + "/" + name
}

// Split returns the directory and the last name, which is empty after a final slash.
func Split(p string) (dir, name string) {
	dir, name = path.Split(p)
	return cmp.Or(strings.TrimRight(dir, "/"), dir), name
}

// SplitExt cuts off the extension. The dots that start a name do not begin one.
func SplitExt(p string) (root, ext string) {
	_, name := path.Split(p)
	ext = path.Ext(strings.TrimLeft(name, "."))
	return p[:len(p)-len(ext)], ext
}

// Normalize is like [path.Clean], but keeps exactly two leading slashes, as POSIX allows.
func Normalize(p string) string {
	if strings.HasPrefix(p, "//") && !strings.HasPrefix(p, "///") {
		return "/" + path.Clean(p)
	}
	return path.Clean(p)
}

// Common returns the longest path that all the paths start with.
func Common(paths []string) (string, error) {
	if len(paths) == 0 || slices.ContainsFunc(paths, func(p string) bool { return path.IsAbs(p) != path.IsAbs(paths[0]) }) {
		return "", errors.New("expected paths that are all absolute or all relative")
	}
	common := names(paths[0])
	for _, other := range paths[1:] {
		n, theirs := 0, names(other)
		for n < min(len(common), len(theirs)) && common[n] == theirs[n] {
			n++
		}
		common = common[:n]
	}
	if path.IsAbs(paths[0]) {
		return "/" + strings.Join(common, "/"), nil
	}
	return strings.Join(common, "/"), nil
}

func names(p string) []string {
	return slices.DeleteFunc(strings.Split(p, "/"), func(name string) bool { return name == "" || name == "." })
}

// Real resolves the symbolic links in an absolute path, which need not exist.
func Real(p string) string {
	resolved, rest := "/", names(p)
	for links := 0; len(rest) > 0; {
		next := path.Join(resolved, rest[0])
		target, err := os.Readlink(next)
		rest = rest[1:]
		if err != nil || links == 255 {
			resolved = next
			continue
		}
		links, rest = links+1, append(names(target), rest...)
		if path.IsAbs(target) {
			resolved = "/"
		}
	}
	return resolved
}

// Files returns the regular files that match a pattern, sorted. Wildcards do not match
// the dot that starts a name. The pattern is relative to dir, which is taken literally.
func Files(dir, pattern string) []string {
	found := []string{dir}
	if path.IsAbs(pattern) {
		found = []string{"/"}
	}
	for part := range strings.SplitSeq(pattern, "/") {
		var next []string
		for _, dir := range found {
			for _, name := range matching(dir, part) {
				next = append(next, Join(dir, name))
			}
		}
		found = next
	}
	return slices.DeleteFunc(found, func(p string) bool {
		info, err := os.Stat(p)
		return err != nil || !info.Mode().IsRegular()
	})
}

func matching(dir, pattern string) (all []string) {
	if !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}
	}
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // what cannot be read has no matches
	matches := Matcher(pattern)
	for _, e := range entries {
		if matches(e.Name()) {
			all = append(all, e.Name())
		}
	}
	return all
}

// Matcher returns a function that tells whether [Files] finds a name with one part of a pattern.
func Matcher(pattern string) func(name string) bool {
	translated := strings.NewReplacer(`\`, `\\`, "[!", "[^", "[^", `[\^`).Replace(pattern)
	return func(name string) bool {
		ok, _ := filepath.Match(translated, name)
		return (ok || name == pattern) && (name[0] != '.' || pattern[0] == '.')
	}
}

// SplitDrive cuts off the drive letter or the share of a Windows path.
func SplitDrive(p string) (drive, rest string) {
	end := 0
	if share, ok := strings.CutPrefix(strings.ReplaceAll(p, "/", `\`), `\\`); ok {
		parts := strings.SplitN(share, `\`, 3)
		end = len(`\\`) + len(strings.Join(parts[:min(2, len(parts))], `\`))
	} else if len(p) > 1 && p[1] == ':' {
		end = 2
	}
	return p[:end], p[end:]
}

// SplitWindows is [Split] for a Windows path.
func SplitWindows(p string) (dir, name string) {
	drive, rest := SplitDrive(p)
	end := strings.LastIndexAny(rest, `\/`) + 1
	return drive + cmp.Or(strings.TrimRight(rest[:end], `\/`), rest[:end]), rest[end:]
}
