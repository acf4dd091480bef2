package secret

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strings"
)

// shortest is the length in bytes from which on a value is masked. A shorter
// one hides little and would tear holes into ordinary text.
const shortest = 4

// thorough is how many bytes of one secret, whole and line by line, are looked
// for in every form. There are about a hundred bytes of them for each, and more
// to find them by: a secret of 1 MiB would take gigabytes.
const thorough = 16 << 10

// forms returns the forms in which a secret may appear in output: whole, trimmed, line
// by line, and decoded if it is base64. Each of these is included verbatim, wrapped
// and encoded. Anything beyond the thorough limit is included only verbatim and,
// if it is long, as hexadecimal and base64 of the whole.
func forms(secret string) []string {
	trimmed := strings.TrimSpace(secret)
	values := append(lines(trimmed), secret, trimmed)
	if meant, err := base64.StdEncoding.DecodeString(trimmed); err == nil && len(meant) >= 2*shortest {
		values = append(values, string(meant))
	}
	var out []string
	seen, left := map[string]bool{}, thorough
	for _, v := range values {
		if len(v) < shortest || seen[v] {
			continue
		}
		seen[v] = true
		left -= len(v)
		if left < 0 {
			out = append(out, v)
			if len(v) >= 1<<10 {
				out = append(out, hex.EncodeToString([]byte(v)), base64.RawStdEncoding.EncodeToString([]byte(v)))
			}
			continue
		}
		out = append(out, v, string([]rune(v))) // JSON and terminals replace invalid UTF-8
		out = append(out, hexadecimal(v)...)
		for _, text := range append(escaped(v), v) {
			out = append(append(out, encoded(text, base64.RawStdEncoding)...), encoded(text, base64.RawURLEncoding)...)
		}
		if strings.Contains(v, "\n") {
			continue // its lines are here
		}
		for _, width := range []int{16, 64, 72, 76, 80} { // 16 as hexdump(1) has beside the numbers
			out = append(out, pieces(v, width)...)
		}
	}
	return out
}

// inferredForms is like [forms] for an inferred secret. There may be very many, and their pieces may be
// ordinary text, so each is included only whole: verbatim, in base64 and in hexadecimal.
func inferredForms(line string) []string {
	if len(line) < shortest {
		return nil
	}
	out := []string{line, string([]rune(line))}
	if len(line) <= thorough {
		out = append(out, hex.EncodeToString([]byte(line)))
		out = append(out, encoded(line, base64.RawStdEncoding)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// lines splits a multiline value. It omits PEM boundaries (RFC 7468), which are not
// secret.
func lines(value string) []string {
	var out []string
	for line := range strings.Lines(value) {
		if !strings.HasPrefix(line, "-----BEGIN ") && !strings.HasPrefix(line, "-----END ") {
			out = append(out, strings.TrimSpace(line))
		}
	}
	return out
}

// pieces returns the value in pieces of so many bytes, but for a rest that is
// too short to be told from other text: four letters may be a word of any line.
func pieces(value string, size int) []string {
	var out []string
	for ; len(value) > size; value = value[size:] {
		out = append(out, value[:size])
	}
	if len(value) < 2*shortest && len(out) > 0 {
		return out
	}
	return append(out, value)
}

// encoded returns the value in base64: alone, wrapped after 76 characters as
// base64(1) does and after 64 as PEM does, and within something longer that is
// not wrapped. Padding is left off, so that it may be there or not.
func encoded(value string, in *base64.Encoding) []string {
	text := in.EncodeToString
	out := []string{text([]byte(value))}
	for _, width := range []int{76, 64} {
		for _, piece := range pieces(value, width/4*3) {
			out = append(out, text([]byte(piece)))
		}
	}
	// Three bytes are four characters. What comes before the value shifts it,
	// and the characters at its ends depend on its neighbours as well.
	for shift := range 3 {
		within := text(append(make([]byte, shift), value...))
		from, to := shift*8/6, len(within)
		if shift > 0 {
			from++
		}
		if (shift+len(value))%3 != 0 {
			to--
		}
		out = append(out, within[from:to])
	}
	return out
}

// escaped returns what common encoders make of the value, if that differs. A [matcher]
// reads escapes itself, but cannot see them inside base64.
func escaped(v string) []string {
	inJSON := func(forHTML bool) string {
		var out strings.Builder
		e := json.NewEncoder(&out)
		e.SetEscapeHTML(forHTML)
		_ = e.Encode(v) // a string always can be
		return out.String()[1 : out.Len()-2]
	}
	all := []string{
		inJSON(true), inJSON(false), html.EscapeString(v),
		url.QueryEscape(v), url.PathEscape(v), url.User(v).String(),
		strings.ReplaceAll(v, "'", "''"), strings.ReplaceAll(v, "'", `'\''`),
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(e string) bool { return e == v })
}

// hexadecimal returns the value in hexadecimal digits: in one, in lines as
// xxd -p and others break them, and in groups as od, hexdump and xxd show them.
func hexadecimal(v string) []string {
	out := []string{hex.EncodeToString([]byte(v))}
	for _, size := range []int{30, 32, 36, 38, 40} {
		for _, piece := range pieces(v, size) {
			out = append(out, hex.EncodeToString([]byte(piece)))
		}
	}
	for _, piece := range pieces(v, 8) {
		out = append(out, fmt.Sprintf("% x", piece), strings.ReplaceAll(fmt.Sprintf("% x", piece), " ", ":"))
	}
	for _, piece := range pieces(v, 16) {
		out = append(out, paired(piece))
	}
	for _, lower := range out {
		out = append(out, strings.ToUpper(lower))
	}
	return out
}

// paired returns the value as xxd shows it: two bytes, a space.
func paired(v string) string {
	var out []string
	for len(v) > 2 {
		out, v = append(out, fmt.Sprintf("%x", v[:2])), v[2:]
	}
	return strings.Join(append(out, fmt.Sprintf("%x", v)), " ")
}
