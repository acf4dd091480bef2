package project

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// TagNames returns the names that some tags stand for. Whatever selects or lists tasks must use it,
// so that a list has the tasks that run.
//
// Each node is one name, as it is written. Only the loader splits at commas, and as in Ansible only
// if the whole keyword is one text:
//
//	tags: reset, wipe      # two tags
//	tags: ["reset, wipe"]  # one tag
//
// Evaluate gives the names of a template. If it is nil, the template's text takes their place, and
// known is false.
func TagNames(tags []value.Node, evaluate func(template *value.Node) []string) (names []string, known bool) {
	known = true
	for i, tag := range tags {
		switch {
		case !tag.IsTemplate():
			names = append(names, tag.Text)
		case evaluate != nil:
			names = append(names, evaluate(&tags[i])...)
		default:
			names = append(names, tag.Text)
			known = false
		}
	}
	return names, known
}

// hasCommasBetweenTemplates reports whether a text has commas, and none of them is inside a template.
func hasCommasBetweenTemplates(text string) bool {
	isCut := func(part string) bool { return strings.Count(part, "{{") != strings.Count(part, "}}") }
	parts := strings.Split(text, ",")
	return len(parts) > 1 && !strings.Contains(text, "{%") && !slices.ContainsFunc(parts, isCut)
}

// tags flattens lists, and splits a single text at its commas.
func (ld *load) tags(n value.Node) (tags []value.Node) {
	if isText(n) && (!n.IsTemplate() || hasCommasBetweenTemplates(n.Text)) {
		for tag := range strings.SplitSeq(n.Text, ",") {
			tags = append(tags, value.Node{Place: n.Place, Kind: n.Kind, Text: strings.TrimSpace(tag)})
		}
		return slices.Clip(tags)
	}
	for _, tag := range items(n) {
		switch tag.Kind {
		case value.List:
			tags = append(tags, ld.tags(tag)...)
		case value.Mapping:
			ld.fail(tag.Place, "a tag must be text, not a mapping")
		default:
			tags = append(tags, tag)
		}
	}
	return slices.Clip(tags)
}
