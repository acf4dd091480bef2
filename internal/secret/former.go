package secret

import (
	"slices"
	"strings"
	"unicode"

	"github.com/aymanbagabas/go-udiff"
)

// former is the placeholder for a secret that another one replaces.
const former = "(another secret)"

// Sides masks both sides of a diff. A replaced secret is unknown to the run but may
// still be in use, so Sides finds it by position: it is the part of the old text that
// corresponds to a secret in the new text.
func (m Masker) Sides(was, want string) (shownWas, shownWant string) {
	shownWas, shownWant = m.Text(was), m.Text(want)
	if shownWant != want && was != "" && was != "absent" { // a secret is wanted, and one may have been there
		shownWas = withoutFormer(m.Text(m.replaced(was, want)), shownWant)
	}
	if was != "" && was != want {
		shownWas = m.withoutRemoved(shownWas, shownWant)
	}
	if shownWas == shownWant && was != want { // only secrets differ
		shownWas = strings.ReplaceAll(shownWas, Placeholder, former)
	}
	return shownWas, shownWant
}

// replaced masks the known secrets in was that want no longer contains.
func (m Masker) replaced(was, want string) string {
	s := m.set
	s.mu.Lock()
	defer s.mu.Unlock()
	gone := s.certain.trimmed.Within(was)
	if m.inferred {
		gone = append(gone, s.inferred.trimmed.Within(was)...)
	}
	gone = slices.DeleteFunc(gone, func(secret string) bool { return strings.Contains(want, secret) })
	slices.SortFunc(gone, func(a, b string) int { return len(b) - len(a) }) // one may begin another
	for _, secret := range gone {
		was = strings.ReplaceAll(was, secret, former)
	}
	return was
}

// withoutFormer hides what the old text has in the place of the secrets of the
// wanted one. Both are masked already. An old line that begins as a wanted line
// does is hidden from the secret on. If a secret's line has no such counterpart,
// the lines that it replaces are hidden as a whole.
func withoutFormer(was, want string) string {
	edits := udiff.Lines(was, want)
	var wanted []string // lines with a secret
	for _, e := range edits {
		for line := range strings.Lines(e.New) {
			if strings.Contains(line, Placeholder) {
				wanted = append(wanted, line)
			}
		}
	}
	met := map[string]bool{} // those with a counterpart
	for _, e := range edits {
		for line := range strings.Lines(was[e.Start:e.End]) {
			met[counterpart(line, wanted)] = true
		}
	}
	var out strings.Builder
	at := 0
	for _, e := range edits {
		out.WriteString(was[at:e.Start])
		at = e.End
		hidden, stays := false, replacing(e.New, met)
		for line := range strings.Lines(was[e.Start:e.End]) {
			w := counterpart(line, wanted)
			switch {
			case w != "":
				out.WriteString(hideLike(line, w))
			case stays(line):
				out.WriteString(line)
			case !hidden: // once for all of them
				out.WriteString(former + lineFeed(line))
			}
			hidden = w == "" && !stays(line)
		}
	}
	return out.String() + was[at:]
}

// counterpart returns the first of the lines with a secret that begins, up to the
// secret, as the line does, or nothing.
func counterpart(line string, wanted []string) string {
	for _, w := range wanted {
		start, _, _ := strings.Cut(w, Placeholder)
		if strings.ContainsFunc(start, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) && strings.HasPrefix(line, start) {
			return w
		}
	}
	return ""
}

// hideLike hides what a line has in the place of the secrets of its counterpart,
// up to what both end with.
func hideLike(line, wanted string) string {
	parts := strings.Split(strings.TrimSuffix(wanted, "\n"), Placeholder)
	last := len(parts) - 1
	text := strings.TrimSuffix(line, "\n")
	rest := text[len(parts[0]):]
	for _, part := range parts[1:last] { // secrets that both lines have
		after, same := strings.CutPrefix(rest, Placeholder+part)
		if !same {
			break
		}
		rest = after
	}
	if rest == "" || rest == parts[last] || strings.HasPrefix(rest, Placeholder) || strings.HasPrefix(rest, former) {
		return line // there was no secret, or it is hidden
	}
	shown := strings.TrimSuffix(text, rest) + former
	if strings.HasSuffix(rest, parts[last]) {
		shown += parts[last]
	}
	return shown + lineFeed(line)
}

// replacing tells which of the lines that a text replaces can be shown: all of
// them if every line with a secret has a counterpart, and otherwise those that are
// empty or set what another new line sets.
func replacing(text string, met map[string]bool) (stays func(line string) bool) {
	unmet, secret, other := false, map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(text) {
		if strings.Contains(line, Placeholder) {
			unmet = unmet || !met[line]
			secret[key(line)] = true
		} else {
			other[key(line)] = true
		}
	}
	return func(line string) bool {
		k := key(line)
		return !unmet || k == "" || other[k] && !secret[k]
	}
}

// key returns the word that a line of settings begins with, if it is a comment,
// too.
func key(line string) string {
	line = strings.TrimSpace(strings.TrimLeft(line, " \t#;"))
	if end := strings.IndexAny(line, " \t=:"); end > 0 {
		return line[:end]
	}
	return line
}

func lineFeed(line string) string {
	if strings.HasSuffix(line, "\n") {
		return "\n"
	}
	return ""
}
