package lookup

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// NamedFiles are the local files that the commands of a lookup visibly read. They show whether its answer
// is still current, since a command must not run twice. The zero value has none.
type NamedFiles struct {
	before  map[string]fs.FileInfo // nil unless the path was a regular file
	printed string                 // the file whose content is the whole answer; may be empty
	asLines bool
}

var (
	onlyCat    = lazyregexp.New(`^\s*(/usr)?(/bin/)?cat +('[^']+'|"[^"]+"|[^\s;&|<>]+)\s*$`)
	kernelFile = lazyregexp.New(`^/(proc|sys)/`)
)

// FilesOf returns those of a lookup that has just given an answer.
func FilesOf(c Context, plugin string, terms, found []any) NamedFiles {
	name := shortName(plugin)
	if name != "pipe" && name != "lines" {
		return NamedFiles{}
	}
	f := NamedFiles{before: map[string]fs.FileInfo{}, asLines: name == "lines"}
	for _, term := range terms {
		command, _ := jinja.String(term) // the lookup has reported that
		e := footprint.In(c.Dir(), command)
		for _, r := range e.Reads {
			writes := func(a effect.Resource) bool { return a.Name == r.Name && a.Kind != effect.Mentioned }
			if r.Kind != effect.Tree || slices.ContainsFunc(e.Alters, writes) || kernelFile().MatchString(r.Name) {
				continue
			}
			f.before[r.Name] = regularFile(r.Name)
			if len(terms) == 1 && onlyCat().MatchString(command) {
				f.printed = r.Name
			}
		}
	}
	if now, known := f.Answer(); !known || !slices.Equal(now, found) {
		f.printed = ""
	}
	return f
}

// Answer returns what the lookup would give now, if it only prints a file that still exists.
func (f NamedFiles) Answer() (found []any, known bool) {
	if info := regularFile(f.printed); info == nil || info.Size() > maxOutput {
		return nil, false
	}
	content, err := os.ReadFile(f.printed)
	if f.asLines {
		return splitLines(string(content)), err == nil
	}
	return []any{strings.TrimRightFunc(string(content), unicode.IsSpace)}, err == nil
}

// Changed reports whether a file has been written since the lookup. A removal does not count.
func (f NamedFiles) Changed() bool {
	for path, old := range f.before {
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
