package secret

import (
	"net/url"
	"slices"
	"strings"
)

// ShortestDistinct is the length below which a secret is too likely to be an ordinary word as well.
const ShortestDistinct = 6

// WrittenIn reports whether a setting's text has the secret, as it is or as part of a URL. It ignores a short one.
func WrittenIn(text, secret string) bool {
	if len(secret) < ShortestDistinct {
		return false
	}
	forms := []string{secret, url.QueryEscape(secret), url.User(secret).String()}
	return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(text, form) })
}
