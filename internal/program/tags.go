package program

import "slices"

// Selects reports whether a task with some tags runs, given those that the run wants and skips.
func Selects(wanted, skipped, tags []string) bool {
	has := func(tag string) bool { return slices.Contains(tags, tag) }
	class := "tagged"
	if len(tags) == 0 {
		class = "untagged"
	}
	switch {
	case slices.ContainsFunc(skipped, has) || slices.Contains(skipped, class):
		return false
	case has("always"):
		return true
	case slices.Contains(skipped, "all"):
		return false
	case slices.ContainsFunc(wanted, has):
		return true
	}
	return !has("never") && (len(wanted) == 0 || slices.Contains(wanted, "all") || slices.Contains(wanted, class))
}
