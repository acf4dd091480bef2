package plugins

import "strings"

// MayReturnFacts reports whether a module or an action plugin may define variables. One of the project's
// own may be any program. For the others, the source tells.
func (x *Index) MayReturnFacts(name string, collections []string) bool {
	if strings.HasSuffix(name, "_facts") {
		return true
	}
	for _, k := range []Kind{Action, Module} {
		file, _, _ := x.locate(k, name, collections, 0)
		if file != "" && (file == x.Own(k, name) || strings.Contains(x.text(file), "ansible_facts")) {
			return true
		}
	}
	return false
}
