package edit

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
)

// Replace is the editor of the module replace.
type Replace struct {
	Regexp, With  string
	After, Before string // patterns that limit it to a part of the text
}

func (r Replace) String() string { return "replace " + r.Regexp }

// Edit implements [Editor].
func (r Replace) Edit(old string) (Result, error) {
	start, end := 0, len(old)
	if r.After+r.Before != "" {
		part := "(?P<subsection>.*)"
		if r.After != "" && r.Before != "" {
			part = "(?P<subsection>.*?)"
		}
		limits, err := pyregexp.Compile(r.After+part+r.Before, pyregexp.DotAll)
		if err != nil {
			return Result{}, err
		}
		m, err := limits.Search(old)
		group, _ := limits.GroupIndex("subsection")
		if m == nil || !m.Has(group) {
			return Result{Text: old, Msg: "nothing was replaced, since before and after did not match: " + limits.String()}, err
		}
		start, end = m.Span(group)
	}
	re, err := pyregexp.Compile(r.Regexp, pyregexp.Multiline)
	if err != nil {
		return Result{}, err
	}
	text, n, err := re.Sub(r.With, old[start:end], 0)
	if err != nil {
		return Result{}, fmt.Errorf("cannot expand the replacement: %w", err)
	}
	if text == old[start:end] {
		return Result{Text: old}, nil
	}
	return Result{Text: old[:start] + text + old[end:], Msg: fmt.Sprintf("%d replacements made", n)}, nil
}
