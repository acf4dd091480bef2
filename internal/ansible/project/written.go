package project

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// Written loads one task that has no file of its own. Its Tasks are that task.
func (l *Loader) Written(task value.Node, from Origin) (*Included, error) {
	var text strings.Builder
	task.Fingerprint(&text)
	return l.include(request{kind: "written", name: task.Place.String() + text.String()}, from, func(ld *load, s scope) []*Task {
		return ld.tasks("a task", value.Node{Place: task.Place, Kind: value.List, Items: []value.Node{task}}, s)
	})
}

// Bare returns a play without hosts or tasks, with the default keywords that its tasks would inherit.
func (l *Loader) Bare(dir string) *Play {
	p := &Play{Dir: dir}
	l.begin().common(&p.Keywords, &scope{}).fill(mapping(value.Place{}, l.o.Defaults...))
	return p
}
