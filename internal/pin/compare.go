package pin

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
	}
	return digests
}

// Changes says, in one line each, how the digests of two runs' inputs differ.
func Changes(was, is map[string]string) (changes []string) {
	was, is = unmatched(was, is), unmatched(is, was)
	for name := range was {
		if is[name] == "" {
			changes = append(changes, name+" is no longer used")
		} else {
			changes = append(changes, name+" has changed")
		}
	}
	for name := range is {
		if was[name] == "" {
			changes = append(changes, name+" is new")
		}
	}
	slices.Sort(changes)
	return changes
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
