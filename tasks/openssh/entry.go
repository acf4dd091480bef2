package openssh

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// authority marks the line of a certificate authority.
const authority = "@cert-authority"

// entry is a known_hosts line; see sshd(8).
type entry struct {
	marker string // empty, authority or another that begins with "@"
	names  string // comma-separated, or a single hashed name
	key    key
}

// parseEntry parses "[MARKER] NAMES TYPE BASE64 [COMMENT]". ok is false for
// other lines, such as comments.
func parseEntry(line string) (e entry, ok bool) {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return e, false
	}
	if line[0] == '@' {
		e.marker, line = text.Cut(line)
	}
	e.names, line = text.Cut(line)
	e.key, ok = bare(line)
	return e, ok
}

// has reports whether the entry lists name literally, ignoring case as ssh
// does. Patterns do not count.
func (e entry) has(name string) bool {
	name = strings.ToLower(name)
	if rest, ok := strings.CutPrefix(e.names, "|1|"); ok {
		salt, sum, _ := strings.Cut(rest, "|")
		return hashed(salt, name) == sum
	}
	return slices.ContainsFunc(strings.Split(e.names, ","), func(n string) bool { return strings.ToLower(n) == name })
}

// hashed returns the HMAC-SHA1 of name keyed by salt, both in base64, or "" if
// salt is invalid.
func hashed(salt, name string) string {
	key, err := base64.StdEncoding.DecodeString(salt)
	if err != nil {
		return ""
	}
	h := hmac.New(sha1.New, key)
	h.Write([]byte(name))
	return base64.StdEncoding.EncodeToString(h.Sum(nil))
}

// without returns the entry's line, with no ending, without some of its names; it is empty if
// no others are left.
func (e entry) without(names []string) string {
	if strings.HasPrefix(e.names, "|") || e.marker != "" {
		return ""
	}
	left := slices.DeleteFunc(strings.Split(e.names, ","), func(n string) bool {
		return slices.ContainsFunc(names, func(m string) bool { return strings.EqualFold(m, n) })
	})
	e.names = strings.Join(left, ",")
	if e.names == "" {
		return ""
	}
	return e.String()
}

// String returns the entry as a line.
func (e entry) String() string {
	line := e.names + " " + e.key.String()
	if e.marker != "" {
		line = e.marker + " " + line
	}
	return line
}
