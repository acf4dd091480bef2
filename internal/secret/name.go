package secret

import (
	"slices"
	"strings"
)

// Placeholder is what a secret prints as.
const Placeholder = "(secret)"

// IsName reports whether the name of a variable, a key or an option suggests a secret. It errs on the side
// of masking, but excludes names of files. It is true wherever [IsCoreName] is, which [InnerName] relies on.
func IsName(name string) bool {
	if IsCoreName(name) {
		return true
	}
	name = strings.ToLower(name)
	name = strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), ".", "_")
	return IsCoreName(name) || hasSuffix(name, "_pw", "_pwd", "access_key") ||
		slices.Contains([]string{"requirepass", "masterauth", "privatekey", "presharedkey", "psk"}, name)
}

// IsCoreName is the part of [IsName] on which stored data depends: the digests of saved plans and of
// pending handlers leave out such values. So it cannot grow, and does not decide what is shown.
func IsCoreName(name string) bool {
	name = strings.ToLower(name)
	if hasSuffix(name, "_file", "_path", "_dir", "public_key") {
		return false
	}
	for _, part := range []string{"password", "passwd", "passphrase", "secret", "token", "credential", "authkey", "auth_key", "api_key", "apikey", "private_key"} {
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
