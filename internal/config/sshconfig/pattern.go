package sshconfig

import "strings"

// MatchList reports whether a comma-separated list of patterns matches the name.
func MatchList(list, name string) bool { return matchAny(strings.Split(list, ","), name) }

// matchAny reports whether a pattern matches the name, and no negated one does.
func matchAny(patterns []string, name string) bool {
	matched := false
	for _, p := range patterns {
		if p, negated := strings.CutPrefix(p, "!"); match(p, name) {
			if negated {
				return false
			}
			matched = true
		}
	}
	return matched
}

// match knows only * and ?. Unlike in [path.Match], brackets and slashes are literal.
func match(pattern, name string) bool {
	p, star, resume := 0, -1, 0
	for n := 0; n < len(name); {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			p++
			star, resume = p, n
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == name[n]):
			p, n = p+1, n+1
		case star >= 0:
			resume++
			p, n = star, resume
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}
