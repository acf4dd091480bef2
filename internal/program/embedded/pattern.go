package embedded

import (
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/hrun-dev/hrun/internal/program"
)

// pattern is one of those in a go:embed directive.
type pattern struct {
	dir  string // of its package
	text string
	line string // with the names of the directory and the file
}

// patternsOf returns those of the package in a directory, and of the packages that it imports from its own module.
// It skips the directories that are seen, and adds the others there.
func patternsOf(dir string, seen map[string]bool) (all []pattern) {
	if seen[dir] {
		return nil
	}
	seen[dir] = true
	pkg, _ := build.ImportDir(dir, 0) // after an error, it still has what the readable files show
	for _, text := range pkg.EmbedPatterns {
		at := pkg.EmbedPatternPos[text][0]
		all = append(all, pattern{dir, text, fmt.Sprintf("%s/%s:%d", filepath.Base(dir), filepath.Base(at.Filename), at.Line)})
	}
	root, module := moduleOf(dir)
	if module == "" || module+"/" == program.Module {
		return all
	}
	for _, imported := range pkg.Imports {
		rest, isOwn := strings.CutPrefix(imported+"/", module+"/")
		if isOwn {
			all = append(all, patternsOf(filepath.Join(root, rest), seen)...)
		}
	}
	return all
}

// moduleOf returns the directory and the path of the module that has a directory, or nothing.
func moduleOf(dir string) (root, module string) {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		text, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if err == nil {
			return dir, modfile.ModulePath(text)
		}
	}
	return "", ""
}

// match returns the paths of the files that the compiler would embed now.
func (p pattern) match() (paths []string) {
	glob, withHidden := strings.CutPrefix(p.text, "all:")
	root := os.DirFS(p.dir)
	tops, _ := fs.Glob(root, glob) // the compiler has accepted it
	for _, top := range tops {
		_ = fs.WalkDir(root, top, func(name string, entry fs.DirEntry, err error) error {
			if err != nil {
				return nil
			}
			isHidden := name != top && strings.ContainsAny(path.Base(name)[:1], "._") && !withHidden
			switch {
			case entry.IsDir() && (isHidden || path.Base(name) == ".git"):
				return fs.SkipDir
			case entry.Type().IsRegular() && !isHidden:
				paths = append(paths, filepath.Join(p.dir, name))
			}
			return nil
		})
	}
	return paths
}
