package warning

import (
	"slices"
	"strings"
)

// Host is a host of an inventory. That package imports this one.
type Host interface {
	Decode(variable string, into any) error
}

// Accepted reports whether there are hosts, and all of them accept a warning.
func Accepted[H Host](name Name, hosts ...H) bool {
	covers := func(accepted string) bool {
		return Name(accepted) == name || name == OtherSystem && Name(accepted) == PlaybookCheck // it was a part of that
	}
	return len(hosts) > 0 && !slices.ContainsFunc(hosts, func(h H) bool { return !slices.ContainsFunc(acceptedBy(h), covers) })
}

// acceptedBy reads a list or a comma-separated string, which the inventory has validated.
func acceptedBy(h Host) (names []string) {
	if h.Decode(Variable, &names) == nil {
		return names
	}
	var text string
	_ = h.Decode(Variable, &text)
	return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(`, []"'`, c) })
}
