package secret

import (
	"slices"
	"strings"
)

// Placeholder is what a secret prints as.
const Placeholder = "(secret)"

// The words that make a name that of a secret: anywhere in it, at its end, or as all of it.
var (
	coreParts  = []string{"password", "passwd", "passphrase", "secret", "token", "credential", "authkey", "auth_key", "api_key", "apikey", "private_key"}
	nameEnds   = []string{"_pw", "_pwd", "access_key"}
	wholeNames = []string{"requirepass", "masterauth", "privatekey", "presharedkey", "psk"}
)

// namePattern returns a regular expression for the names of [IsName] within a file, where words may also be
// joined, as in bindpass.
func namePattern() string {
	anyOf := func(words []string, separator string) string {
		return "(?:" + strings.ReplaceAll(strings.Join(words, "|"), "_", separator) + ")"
	}
	return `[\w.-]*(?:` + anyOf(coreParts, "[_.-]?") + `[\w.-]*|pass|` + anyOf(nameEnds, "[_.-]") + `)|\b` + anyOf(wholeNames, "")
}

// IsName reports whether the name of a variable, a key or an option suggests a secret. It errs on the side
// of masking, but excludes names of files. It is true wherever [IsCoreName] is, which [InnerName] relies on.
func IsName(name string) bool {
	if IsCoreName(name) {
		return true
	}
	name = strings.ToLower(name)
	name = strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), ".", "_")
	return IsCoreName(name) || hasSuffix(name, nameEnds...) || slices.Contains(wholeNames, name)
}

// IsCoreName is the part of [IsName] on which stored data depends: the digests of saved plans and of
// pending handlers leave out such values. So it cannot grow, and does not decide what is shown.
func IsCoreName(name string) bool {
	name = strings.ToLower(name)
	if hasSuffix(name, "_file", "_path", "_dir", "public_key") {
		return false
	}
	for _, part := range coreParts {
		if strings.Contains(name, part) {
			return true
		}
	}
	return name == "pass" || strings.HasSuffix(name, "_pass")
}

func hasSuffix(name string, ends ...string) bool {
	return slices.ContainsFunc(ends, func(end string) bool { return strings.HasSuffix(name, end) })
}

// InnerName returns the name that decides whether a key is masked. Everything nested in a
// secret is secret.
func InnerName(outer, key string) string {
	if IsCoreName(outer) || IsName(outer) && !IsCoreName(key) {
		return outer
	}
	return key
}

// WithoutValue cuts text that was meant to be a name after its first equals sign, because
// it may be a misplaced assignment such as password=VALUE.
func WithoutValue(text string) string {
	if name, _, assigned := strings.Cut(text, "="); assigned {
		return name + "=…"
	}
	return text
}
