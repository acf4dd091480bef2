package redact

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	wordStart = lazyregexp.New(`([a-z0-9])([A-Z])`)

	// settingWord finds a word that makes a name one of a setting about secrets, such as password_max_days.
	settingWord = lazyregexp.New(`(?:pass|secret|token|credential|key)[a-z]*_(?:\w*_)?(?:` +
		`ttl|timeout|lifetime|expiry|expires?|expiration|days|hours|minutes|seconds|ms|age|interval|duration|period|validity|` +
		`min|max|minlen|maxlen|len|length|size|bits|count|limit|retries|attempts|rounds|cost|history|complexity|policy|` +
		`encryption|algorithm|algo|method|scheme|cipher|encoding|format|type|mode|provider|backend|driver|helper|plugin|` +
		`authentication|required|enabled|lock|prompt|name|namespace|field|column|attribute|endpoint|issuer|audience|owner|version` +
		`)(?:_in|_s|_secs?)?$`)

	amount = lazyregexp.New(`^["']?\d{1,5}(?:ms|[smhd])?["']?[,;]?$`)
)

// words returns a name in lower case, with underscores between its words.
func words(name string) string {
	return strings.ToLower(strings.NewReplacer("-", "_", ".", "_").Replace(wordStart().ReplaceAllString(name, "${1}_$2")))
}

// IsName is like [secret.IsName], but false for settings about secrets, such as password_encryption or token-ttl,
// and for options that name a file, such as password-file.
func IsName(name string) bool {
	plain := strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), ".", "_")
	return secret.IsName(plain) && !IsSetting(name)
}

// IsSetting reports whether a name only mentions a secret, and stands for something else.
func IsSetting(name string) bool {
	return name == "update_password" || name == "getent_passwd" || settingWord().MatchString(words(name))
}

// isSecret is like [IsName], and also considers the value. A small number may be a password, but is
// no token, as in corosync's "token: 3000".
func isSecret(name, value string) bool {
	switch {
	case !IsName(name):
		return false
	case name == "passwd" && (value == "files" || value == "compat"): // nsswitch.conf(5)
		return false
	}
	name = strings.ToLower(name)
	return !strings.Contains(name, "token") || strings.Contains(name, "pass") || strings.Contains(name, "pin") || !amount().MatchString(value)
}
