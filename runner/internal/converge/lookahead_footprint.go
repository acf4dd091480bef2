package converge

import (
	"path"
	"slices"
)

// conflictFreeLimit returns the last position, up to limit, at which no edit may concern a file of an earlier task.
func conflictFreeLimit(reservations []*reservation, limit []int) []int {
	var edits []reservedEdit
	for _, r := range reservations {
		for _, c := range r.edits {
			if slices.Compare(c.position, limit) <= 0 {
				edits = append(edits, c)
			}
		}
	}
	slices.SortFunc(edits, func(a, b reservedEdit) int { return slices.Compare(a.position, b.position) })
	var paths footprint
	var sources sourceReads
	for reached := reservations[0].from; len(edits) > 0; {
		n := 1
		for n < len(edits) && slices.Equal(edits[n].position, edits[0].position) {
			n++
		}
		independent := paths.extend(edits[:n], len(reservations)) && sources.extend(edits[:n])
		if !independent {
			return reached
		}
		reached = edits[0].position
		edits = edits[n:]
	}
	return limit
}

// sourceReads keeps the edits of some tasks apart from what other tasks read on the control node.
type sourceReads struct {
	altered alterations
	sources map[string][]string // by each of their components
}

// extend adds the edits of one more task, and reports whether they are independent of the earlier ones.
func (r *sourceReads) extend(task []reservedEdit) bool {
	var own alterations
	var read []string
	for _, c := range task {
		own.add(c.Edit)
		read = append(read, c.sources...)
	}
	slices.Sort(read)
	read = slices.Compact(read)
	if r.altered.concern(read) {
		return false
	}
	for name := range own.byName {
		if own.concern(r.sources[name]) {
			return false
		}
	}
	for _, source := range read {
		for _, name := range components(source) {
			set(&r.sources, name, append(r.sources[name], source))
		}
	}
	for _, c := range task {
		r.altered.add(c.Edit)
	}
	return true
}

// footprint is the paths of some tasks on all hosts. Those may be one machine, or share a file system. Where
// they all have a path in common, they are taken to mean the same by it. Otherwise a file may have another path
// on each host, and only its name counts.
type footprint struct{ common, commonNames, otherNames pathSet }

// extend adds the edits of one more task, and reports whether they are independent of the earlier ones.
// What is below a directory does not depend on other hosts if each makes that directory the same.
func (f *footprint) extend(task []reservedEdit, hosts int) bool {
	type key struct{ name, status string }
	claimants := map[key]map[*reservation]bool{}
	note := func(k key, c reservedEdit) {
		of := claimants[k]
		set(&of, c.of, true)
		claimants[k] = of
	}
	for _, c := range task {
		for _, name := range c.Names {
			note(key{name: name}, c)
			if c.Directory && c.Status != "" {
				note(key{path.Base(name), c.Status}, c)
			}
		}
	}
	common := func(name string) bool { return len(claimants[key{name: name}]) == hosts }
	for _, c := range task {
		if slices.ContainsFunc(c.Names, func(name string) bool { return f.overlaps(name, common(name)) }) {
			return false
		}
	}
	for _, c := range task {
		for _, name := range c.Names {
			f.add(name, common(name), !c.Directory || len(claimants[key{path.Base(name), c.Status}]) < hosts)
		}
	}
	return true
}

// add says with whole that all below the path counts, too.
func (f *footprint) add(name string, common, whole bool) {
	if common {
		f.common.add(ancestry(name), whole)
		f.commonNames.add(components(name), whole)
	} else {
		f.otherNames.add(components(name), whole)
	}
}

func (f *footprint) overlaps(name string, common bool) bool {
	names := components(name)
	if f.otherNames.overlaps(names) {
		return true
	}
	if common {
		return f.common.overlaps(ancestry(name))
	}
	return f.commonNames.overlaps(names)
}
