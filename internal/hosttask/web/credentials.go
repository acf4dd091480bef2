package web

import (
	"net/url"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var userinfo = lazyregexp.New(`^(\w[\w+]*)://([^/:]*)(?::([^/]*))?@`)

var anyUserinfo = lazyregexp.New(`://[^/\s]*@`)

// Public returns a text without the credentials of its URLs.
func Public(text string) string { return anyUserinfo().ReplaceAllString(text, "://") }

// Conceal masks the credentials of a URL in all further output.
func Conceal(h interface{ Conceal(secret string) }, address string) {
	for _, secret := range credentials(strings.TrimSpace(address)) {
		h.Conceal(secret)
	}
}

// tokenLength is the length from which a user name is taken for a token wherever it appears.
const tokenLength = 16

// credentials returns the texts to mask for a URL, both as written and decoded. Over HTTP, the
// user name may be a token. A short one is masked only with its "@", as it may be a common word.
func credentials(address string) (secrets []string) {
	m := userinfo().FindStringSubmatch(address)
	if m == nil {
		return nil
	}
	user, password := m[2], m[3]
	add := func(text string) {
		if text != "" {
			secrets = append(secrets, text)
		}
		if plain, err := url.PathUnescape(text); err == nil && plain != text {
			secrets = append(secrets, plain)
		}
	}
	add(password)
	switch {
	case user == "" || !strings.HasPrefix(strings.ToLower(m[1]), "http"):
	case len(user) >= tokenLength || password == "x-oauth-basic":
		add(user)
	case password == "":
		add(strings.TrimPrefix(m[0], m[1]+"://"))
	}
	return secrets
}
