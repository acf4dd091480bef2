package keyfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// List edits the text of an authorized_keys file.
type List struct {
	Text                   string // a key on each line
	Options, Comment       string
	SetOptions, SetComment bool // they replace those in Text
	Absent, Exclusive      bool
}

// line is a line of the file. Without a kind it is not a key, and id is all of it.
type line struct {
	options           []string
	kind, id, comment string
	place             int // orders the lines
}

var (
	keyKind = lazyregexp.New(`^(sk-)?(ssh-(rsa|dss|ed25519|xmss)|ecdsa-sha2-nistp\d+|rsa-sha2-\d+)(-cert-v01)?(@openssh\.com)?$|^webauthn-sk-`)
	word    = lazyregexp.New(`(?:[^\s"]|"(?:\\.|[^"\\])*"|")+`)
	option  = lazyregexp.New(`(?:[^,"]|"(?:\\.|[^"\\])*"|")+`)
)

func parseLine(text string) line {
	words := word().FindAllStringIndex(text, -1)
	for _, at := range words {
		if f := strings.Fields(text[at[0]:]); len(f) > 1 && keyKind().MatchString(f[0]) && text[words[0][0]] != '#' {
			return line{options: parseOptions(text[:at[0]]), kind: f[0], id: f[1], comment: strings.Join(f[2:], " ")}
		}
	}
	return line{id: text}
}

func parseOptions(text string) []string { return option().FindAllString(strings.TrimSpace(text), -1) }

func (l line) String() string {
	if l.kind == "" {
		return l.id
	}
	return strings.TrimLeft(strings.Join(l.options, ",")+" ", " ") + l.kind + " " + l.id + " " + l.comment
}

func (l line) equal(m line) bool {
	return l.kind == m.kind && l.comment == m.comment && slices.Equal(slices.Sorted(slices.Values(l.options)), slices.Sorted(slices.Values(m.options)))
}

// Edit appends new and changed keys. A change also normalizes the other keys, and keeps only
// the last of lines that repeat.
func (k List) Edit(old string) (string, error) {
	var lines []line
	drop := func(id string) bool {
		n := len(lines)
		lines = slices.DeleteFunc(lines, func(l line) bool { return l.id == id })
		return len(lines) < n
	}
	for i, text := range textfile.Lines(old) {
		l := parseLine(text)
		l.place = i
		drop(l.id)
		lines = append(lines, l)
	}
	wanted, err := k.keys()
	if err != nil {
		return "", err
	}
	if k.Exclusive && !k.Absent && len(wanted) == 0 {
		return "", errors.New("key has no keys, so exclusive would remove them all; to do that, use state: absent or remove the file")
	}
	changed, distinct := false, len(lines)
	for i, key := range wanted {
		key.place = distinct + i // not quite the end if lines repeat, which is where Ansible puts it
		if k.Absent {
			changed = drop(key.id) || changed
		} else if !slices.ContainsFunc(lines, func(l line) bool { return l.id == key.id && l.equal(key) }) {
			drop(key.id)
			lines, changed = append(lines, key), true
		}
	}
	if n := len(lines); k.Exclusive && !k.Absent {
		lines = slices.DeleteFunc(lines, func(l line) bool { return !slices.ContainsFunc(wanted, func(w line) bool { return w.id == l.id }) })
		changed = changed || len(lines) < n
	}
	if !changed {
		return old, nil
	}
	slices.SortStableFunc(lines, func(a, b line) int { return a.place - b.place })
	var text strings.Builder
	for _, l := range lines {
		text.WriteString(l.String() + "\n")
	}
	return text.String(), nil
}

// keys returns the keys of Text. Of several lines with one key, the last counts.
func (k List) keys() (keys []line, err error) {
	for _, text := range textfile.Lines(k.Text) {
		text = strings.TrimSpace(text)
		if text == "" || text[0] == '#' {
			continue
		}
		key := parseLine(text)
		if strings.Contains(text, "PRIVATE KEY") {
			return nil, errors.New("invalid key: it is a private key")
		} else if key.kind == "" {
			return nil, fmt.Errorf("invalid key: %s", text)
		}
		if k.SetOptions {
			key.options = parseOptions(k.Options)
		}
		if k.SetComment {
			key.comment = strings.Join(strings.Fields(k.Comment), " ")
		}
		keys = append(slices.DeleteFunc(keys, func(l line) bool { return l.id == key.id }), key)
	}
	return keys, nil
}
