package plan

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// The title of a loop's item ends in a label, which may show more than the task uses, such as the access
// time of a file that was found.

const labelStart = " (item="

// fileIdentity matches the fields of find and stat that differ between two copies of a file.
var fileIdentity = lazyregexp.New(`(['"](?:atime|ctime|mtime|birthtime|inode|dev)['"]: ?)[0-9.e+]*`)

// isRelabeled reports whether two titles differ at most in those fields, whose length decides where a label is cut.
func (t Task) isRelabeled(now Task) bool {
	name, was, hadLabel := strings.Cut(t.Task, labelStart)
	is, hasLabel := strings.CutPrefix(now.Task, name+labelStart)
	if !hadLabel || !hasLabel {
		return false
	}
	was, wasCut := strings.CutSuffix(fileIdentity().ReplaceAllString(was, "$1"), "…)")
	is, isCut := strings.CutSuffix(fileIdentity().ReplaceAllString(is, "$1"), "…)")
	return was == is || wasCut && isCut && (strings.HasPrefix(was, is) || strings.HasPrefix(is, was))
}

// withoutRelabeled removes each planned item that is found with such a label, in any position: two copies of
// a directory may list their files in different orders.
func withoutRelabeled(ds []Difference) []Difference {
	type work struct{ host, stage, name, digest string }
	workOf := func(t *Task) work {
		name, _, _ := strings.Cut(t.Task, labelStart)
		return work{t.Host, t.Stage, name, t.Digest}
	}
	found := map[work][]*Difference{}
	for i, d := range ds {
		if d.Now != nil {
			found[workOf(d.Now)] = append(found[workOf(d.Now)], &ds[i])
		}
	}
	for i := range ds {
		then := ds[i].Then
		if then == nil {
			continue
		}
		others := found[workOf(then)]
		match := slices.IndexFunc(others, func(other *Difference) bool {
			renamed := *other.Now
			renamed.Task = then.Task
			return then.isRelabeled(*other.Now) && then.same(renamed)
		})
		if match >= 0 {
			ds[i].Then, others[match].Now = nil, nil
			found[workOf(then)] = slices.Delete(others, match, match+1)
		}
	}
	return slices.DeleteFunc(ds, func(d Difference) bool { return d == Difference{} })
}
