// Package openssh manages login keys ([AuthorizedKeys]) and host keys
// ([KnownHost]). It accesses files in a home directory with that user's
// privileges, so the user cannot redirect root with a link.
package openssh

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// key is a public key as OpenSSH writes it in one line, sshd(8).
type key struct {
	options string // optional; may contain quoted spaces
	kind    string // e.g. ssh-ed25519
	blob    string // base64
	comment string
}

// parseKey is like readKey, for a key that a task was given.
func parseKey(line string) (key, error) {
	line = strings.TrimSpace(strings.TrimPrefix(line, text.BOM))
	if strings.ContainsAny(line, "\x00\n\r") {
		return key{}, fmt.Errorf("%q must be a single line", line)
	}
	return readKey(line)
}

// readKey reads "[OPTIONS] TYPE BASE64 [COMMENT]".
func readKey(line string) (key, error) {
	if k, ok := bare(line); ok {
		return k, nil
	}
	options := optionsOf(line)
	k, ok := bare(line[len(options):])
	if !ok || options == "" {
		return key{}, fmt.Errorf("%q is not a public key in *.pub format", shortened(line))
	}
	k.options = options
	return k, nil
}

// bare parses a key without options. It checks the type embedded in the key, so
// it needs no list of known types.
func bare(line string) (key, bool) {
	kind, rest := text.Cut(line)
	blob, comment := text.Cut(rest)
	data, err := base64.StdEncoding.DecodeString(blob)
	if err != nil || len(data) < 4 {
		return key{}, false
	}
	if kind == "rsa-sha2-256" || kind == "rsa-sha2-512" {
		kind = "ssh-rsa" // OpenSSH accepts the names of its signatures too
	}
	n := binary.BigEndian.Uint32(data)
	if uint64(n) > uint64(len(data)-4) || string(data[4:4+n]) != kind || kind == "" {
		return key{}, false
	}
	return key{kind: kind, blob: blob, comment: strings.TrimSpace(comment)}, true
}

// optionsOf returns a line's leading options, up to the first unquoted space. A
// backslash escapes a quote.
func optionsOf(line string) string {
	quoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && i+1 < len(line) && line[i+1] == '"':
			i++
		case c == '"':
			quoted = !quoted
		case (c == ' ' || c == '\t') && !quoted:
			return line[:i]
		}
	}
	if quoted {
		return ""
	}
	return line
}

func shortened(line string) string {
	if len(line) > 60 {
		return line[:60] + "..."
	}
	return line
}

// String returns the key as a line.
func (k key) String() string {
	parts := make([]string, 0, 4)
	for _, p := range []string{k.options, k.kind, k.blob, k.comment} {
		if p != "" {
			parts = append(parts, p)
		}
	}
	return strings.Join(parts, " ")
}
