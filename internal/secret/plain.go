package secret

import (
	"net/url"
	"slices"
)

// ShortestDistinct is the length below which a secret is too likely to be an ordinary word as well.
const ShortestDistinct = 6

// WrittenForms returns how a setting's text may have the secret: as it is, or as part of a URL. A short one has none.
func WrittenForms(secret string) []string {
	if len(secret) < ShortestDistinct {
		return nil
	}
	return slices.Compact([]string{secret, url.QueryEscape(secret), url.User(secret).String()})
}
