package prune

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// scanFiles prints "in FILE" for each file of up to 1 MiB that has one of $names, and then the words that do,
// except in comments.
const scanFiles sh.Script = `scan() {
	find "$@" -prune -type f -size +0 -size -2049 -exec grep -lF -e "$names" {} + | while IFS= read -r f; do
		printf 'in %s\n' "$f"
		sed 's/^#include/include/; /^[[:space:]]*#[^!]/d' <"$f" | tr -cs 'A-Za-z0-9_./@+~\200-\377-' '\n' | grep -F -e "$names" | sort -u
	done
} 2>/dev/null
`

// askAboutReferences finds the files of tasks, present or former, that name one of the paths, as an include does.
func (s *search) askAboutReferences(q *questions, paths []*candidate) {
	byPath := map[string]*candidate{}
	var names, files []string
	for _, c := range paths {
		if isFileOrLink(c.Left) && !strings.Contains(c.Path, "\n") {
			byPath[c.Path] = c
			names = append(names, searchText(path.Base(c.Path)))
		}
	}
	for r := range s.claimed {
		if isPath(r) && !s.planned[r] && !strings.Contains(r.Name, "\n") {
			files = append(files, r.Name)
		}
	}
	slices.Sort(files)
	const maxNames = 500 // they are one argument, of at most 128 KiB
	for some := range slices.Chunk(names, maxNames) {
		script := "export LC_ALL=C\nnames=" + sh.Word(strings.Join(some, "\n")) + "\n" + scanFiles
		for part := range slices.Chunk(files, maxArguments) {
			script += sh.Cmd("scan", part...) + "\n"
		}
		q.add(script+"exit 0", func(output string) { s.readReferences(output, byPath) })
	}
}

// searchText returns what a reference to a file must contain. A plain word, such as "bob", is not one.
func searchText(base string) string {
	if strings.Contains(base, ".") {
		return base
	}
	return "/" + base
}

func (s *search) readReferences(output string, byPath map[string]*candidate) {
	var file string
	for word := range strings.SplitSeq(output, "\n") {
		if name, isFile := strings.CutPrefix(word, "in "); isFile {
			file = s.links.physical(name)
			continue
		}
		for _, name := range meanings(word, path.Dir(file)) {
			if c := byPath[s.links.physical(name)]; c != nil && c.Path != file {
				c.namedBy = append(c.namedBy, file)
			}
		}
	}
}

// meanings returns the paths that a word may stand for, in a file of a directory. A relative one may start at the
// top of a program's configuration. Systemd puts flags before a path, as in EnvironmentFile=-/etc/app.
func meanings(word, dir string) []string {
	if name := strings.TrimLeft(word, "-@+"); path.IsAbs(name) {
		return []string{name}
	}
	all := []string{path.Join(dir, word)}
	for dir != path.Dir(dir) {
		dir = path.Dir(dir)
		all = append(all, path.Join(dir, word))
	}
	return all
}

func isFileOrLink(s hostrecord.State) bool {
	return s.Type == hostrecord.File || s.Type == hostrecord.Link
}
