package installer

import "cmp"

// Copies has the paths of packages that were downloaded, by their URL. It may be nil.
type Copies map[string]string

// Of returns the copy of a source, or else the source.
func (c Copies) Of(source string) string { return cmp.Or(c[source], source) }
