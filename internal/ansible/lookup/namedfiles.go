package lookup

import (
	"io/fs"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// NamedFiles are the local files that the commands of a lookup visibly read, by path. They show whether its
// answer may be out of date, since a command must not run twice. A value is nil unless the path was a regular file.
type NamedFiles map[string]fs.FileInfo

var kernelFile = lazyregexp.New(`^/(proc|sys)/`)

// FilesOf returns those of a lookup that has just given an answer.
func FilesOf(c Context, plugin string, terms []any) NamedFiles {
	name := shortName(plugin)
	if name != "pipe" && name != "lines" {
		return nil
	}
	f := NamedFiles{}
	for _, term := range terms {
		command, _ := jinja.String(term) // the lookup has reported that
		e := footprint.In(c.Dir(), command)
		for _, r := range e.Reads {
			writes := func(a effect.Resource) bool { return a.Name == r.Name && a.Kind != effect.Mentioned }
			if r.Kind != effect.Tree || slices.ContainsFunc(e.Alters, writes) || kernelFile().MatchString(r.Name) {
				continue
			}
			f[r.Name] = regularFile(r.Name)
		}
	}
	return f
}

// Changed reports whether a file has been written since the lookup. A removal does not count.
func (f NamedFiles) Changed() bool {
	for path, old := range f {
		now := regularFile(path)
		if now != nil && (old == nil || now.Size() != old.Size() || !now.ModTime().Equal(old.ModTime())) {
			return true
		}
	}
	return false
}

func regularFile(path string) fs.FileInfo {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return info
}
