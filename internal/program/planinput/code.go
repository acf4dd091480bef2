package planinput

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// AddCode adds the Go files in the directories, and the files that they embed.
func (in *Inputs) AddCode(dirs []string) {
	for _, dir := range dirs {
		for _, name := range CodeFiles(dir) {
			in.AddFile(filepath.Join(".", name), filepath.Join(dir, name))
		}
	}
}

// CodeFiles returns the names of the Go files in a directory, and of the files that they embed.
func CodeFiles(dir string) (files []string) {
	root := os.DirFS(dir)
	add := func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files = append(files, name)
		}
		return nil // the package was compiled, so it needs nothing that cannot be read
	}
	for _, pattern := range codePatterns(root) {
		names, _ := fs.Glob(root, pattern)
		for _, name := range names {
			_ = fs.WalkDir(root, name, add)
		}
	}
	return files
}

func codePatterns(root fs.FS) (patterns []string) {
	names, _ := fs.Glob(root, "*.go") // the pattern is valid
	for _, name := range names {
		code, err := fs.ReadFile(root, name)
		if err != nil || strings.HasSuffix(name, "_test.go") {
			continue
		}
		patterns = append(patterns, name)
		for line := range strings.Lines(string(code)) {
			if list, embeds := strings.CutPrefix(strings.TrimSpace(line), "//go:embed "); embeds {
				for pattern := range strings.FieldsSeq(list) {
					patterns = append(patterns, strings.TrimPrefix(strings.Trim(pattern, "\"`"), "all:"))
				}
			}
		}
	}
	return patterns
}
