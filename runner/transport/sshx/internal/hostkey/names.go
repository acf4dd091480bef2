package hostkey

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"net"
	"regexp"
	"strings"
)

// names are the hosts that a record of known_hosts is about: patterns, or the
// hash of a name (HashKnownHosts in ssh_config(5)).
type names struct {
	patterns   []pattern
	salt, hash []byte
}

type pattern struct {
	negated bool
	text    string
	glob    *regexp.Regexp // nil if text is a plain name
}

func parseNames(hosts []string) (names, error) {
	if strings.HasPrefix(hosts[0], "|") {
		return parseHash(strings.Join(hosts, ","))
	}
	var n names
	for _, host := range hosts {
		text, negated := strings.CutPrefix(strings.ToLower(host), "!")
		p := pattern{negated: negated, text: text}
		if strings.ContainsAny(text, "*?") {
			quoted := strings.NewReplacer(`\*`, `.*`, `\?`, `.`).Replace(regexp.QuoteMeta(text))
			p.glob = regexp.MustCompile(`^(?s:` + quoted + `)$`)
		}
		n.patterns = append(n.patterns, p)
	}
	return n, nil
}

// parseHash reads |1|SALT|HASH, the hash being HMAC-SHA1.
func parseHash(s string) (names, error) {
	var n names
	parts := strings.Split(s, "|")
	if len(parts) != 4 || parts[1] != "1" {
		return n, errors.New("unknown kind of hash")
	}
	var err error
	n.salt, err = base64.StdEncoding.DecodeString(parts[2])
	if err != nil {
		return n, err
	}
	n.hash, err = base64.StdEncoding.DecodeString(parts[3])
	if err == nil && (len(n.salt) != sha1.Size || len(n.hash) != sha1.Size) {
		err = errors.New("the hash is cut short")
	}
	return n, err
}

// match reports whether the record is about the name, which is in the form of
// recordName.
func (n names) match(name string) bool {
	if n.hash != nil {
		return hmac.Equal(hashName(n.salt, name), n.hash)
	}
	matched := false
	for _, p := range n.patterns {
		if p.text == name || p.glob != nil && p.glob.MatchString(name) {
			if p.negated {
				return false
			}
			matched = true
		}
	}
	return matched
}

func hashName(salt []byte, name string) []byte {
	mac := hmac.New(sha1.New, salt)
	_, _ = mac.Write([]byte(name))
	return mac.Sum(nil)
}

// recordName is the name under which known_hosts has a host: in lower case,
// and with its port if that is not 22.
func recordName(host, port string) string {
	host = strings.ToLower(host)
	if port == "22" {
		return host
	}
	return "[" + host + "]:" + port
}

// splitAddress returns the two parts of an address that a hop has made.
func splitAddress(address string) (host, port string) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address, "22"
	}
	return host, port
}
