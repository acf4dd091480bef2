package stepid

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Target is the path that a task manages, as its title shows it. The title is all that a typed task and the
// call of a module have in common, and all that a marker keeps of either.
type Target struct {
	Host string // the start of the title of a delegated task; otherwise empty
	Kind string // such as "file", "line in" or "module copy"
	Path string
}

var (
	targetTitle = lazyregexp.New(`(?s)^(-> \S+: )?(?:((?:no line|line|replace|settings|option|block) in) (/.*?): .*|(block) .*? in (/.*)|([a-z_ ]+) (/.*))$`)

	// The titles of these kinds end with the path.
	wholeKinds = []string{
		"file", "tree", "link", "directory", "absent", "git", "certificate", "private key",
		"module copy", "module template", "module get_url", "module assemble", "module file", "module unarchive", "module synchronize", "module git",
	}
	// These only give a file its content, so one may be rewritten as another.
	contentKinds = []string{"file", "module copy", "module template", "module assemble"}

	editKinds = []string{"attributes of", "module lineinfile", "module blockinfile", "module replace", "module ini_file"}
)

// TargetOf returns the target in a title, or the zero value if it is not that of a known task for files.
func TargetOf(title string) Target {
	if !strings.Contains(title, " /") {
		return Target{}
	}
	parts := targetTitle().FindStringSubmatch(title)
	if parts == nil || parts[6] != "" && !slices.Contains(wholeKinds, parts[6]) && !slices.Contains(editKinds, parts[6]) {
		return Target{}
	}
	return Target{Host: parts[1], Kind: parts[2] + parts[4] + parts[6], Path: parts[3] + parts[5] + parts[7]}
}

// IsEdit reports whether the task changes a part of its file, and keeps the rest.
func (t Target) IsEdit() bool { return t.Kind != "" && !slices.Contains(wholeKinds, t.Kind) }

// formsOf returns the titles that a task may have had before it was rewritten. Its own comes first.
func formsOf(title string) []string {
	titles := []string{title}
	if t := TargetOf(title); slices.Contains(contentKinds, t.Kind) {
		for _, kind := range contentKinds {
			titles = append(titles, t.Host+kind+" "+t.Path)
		}
	}
	return titles
}
