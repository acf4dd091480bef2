package inventory

// Nearest returns the candidate that name is most likely a typo for, or "" if none is
// close.
func Nearest(name string, candidates []string) string { return nearest(name, candidates) }
