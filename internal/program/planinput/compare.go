package planinput

import (
	"maps"
	"slices"
	"strings"
)

// Without returns digests of inputs without those of some variables, which may be paths such as "db.password".
func Without(digests map[string]string, variables []string) map[string]string {
	digests = maps.Clone(digests)
	for _, name := range variables {
		name, _, _ = strings.Cut(name, ".")
		delete(digests, Variable+name)
		delete(digests, Variable+name+OfOthers)
	}
	return digests
}

// Changes says, in one line each, how the digests of two runs' inputs differ.
func Changes(was, is map[string]string) (changes []string) {
	for name, how := range Differences(was, is) {
		if how == removed {
			how = "is no longer used"
		}
		changes = append(changes, name+" "+how)
	}
	slices.Sort(changes)
	return changes
}

// Differences returns the inputs whose digests differ, each with how.
func Differences(was, is map[string]string) map[string]string {
	was, is = unmatched(was, is), unmatched(is, was)
	all := map[string]string{}
	for name := range is {
		all[name] = added
	}
	for name := range was {
		if is[name] == "" {
			all[name] = removed
		} else {
			all[name] = changed
		}
	}
	return all
}

// unmatched returns the inputs whose digests the others lack. Those cover the whole names, of which
// one run may mask more than another.
func unmatched(inputs, others map[string]string) map[string]string {
	has := map[string]bool{}
	for _, digest := range others {
		has[digest] = true
	}
	inputs = maps.Clone(inputs)
	maps.DeleteFunc(inputs, func(_, digest string) bool { return has[digest] })
	return inputs
}

// WithoutUnpinned takes the result of [Changes]. If a plan has pinned no file and no variable, it drops those that
// only seem new for that reason.
func WithoutUnpinned(changes []string, pinned map[string]string) (left []string) {
	isGeneral := func(name string) bool { return strings.HasPrefix(name, File) || strings.HasPrefix(name, Variable) }
	for name := range pinned {
		if isGeneral(name) {
			return changes
		}
	}
	for _, change := range changes {
		if !isGeneral(change) {
			left = append(left, change)
		}
	}
	return left
}
