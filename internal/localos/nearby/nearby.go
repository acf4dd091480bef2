// Package nearby searches directories of any size for the files that are closest to their top.
package nearby

import (
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

const maxEntries = 20000 // that one search looks at

// Files yields the real paths of the regular files at some paths or below them, breadth first. It ignores empty
// paths and what it cannot read, and follows only the links in the given paths.
func Files(roots []string) iter.Seq2[string, fs.FileInfo] {
	return func(yield func(string, fs.FileInfo) bool) {
		var queue []string
		for _, root := range roots {
			if root != "" {
				queue = append(queue, paths.Real(root))
			}
		}
		seen := map[string]bool{}
		for i := 0; i < len(queue); i++ {
			path := queue[i]
			info, err := os.Lstat(path)
			switch {
			case err != nil, seen[path], isIgnored(path):
			case info.IsDir() && len(queue) < maxEntries:
				queue = append(queue, entriesOf(path, maxEntries-len(queue))...)
			case info.Mode().IsRegular():
				if !yield(path, info) {
					return
				}
			}
			seen[path] = true
		}
	}
}

// isIgnored is true for the root, which is only the default directory of scripts, for the kernel's files,
// and for directories that would use up the search.
func isIgnored(path string) bool {
	top, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return slices.Contains([]string{"", "proc", "sys"}, top) || slices.Contains([]string{".git", "node_modules"}, filepath.Base(path))
}

func entriesOf(dir string, limit int) (all []string) {
	entries, _ := os.ReadDir(dir) // a recipe cannot list it either
	for _, e := range entries[:min(len(entries), limit)] {
		all = append(all, filepath.Join(dir, e.Name()))
	}
	return all
}
