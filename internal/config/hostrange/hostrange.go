// Package hostrange reads host names as inventories write them, with ranges and a port.
package hostrange

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/secret"
)

// maxRange is the number of hosts that one pattern may expand to.
const maxRange = 65536

// Count returns how many names [Expand] returns, without making them. It is 0 if the
// port or a range is invalid.
func Count(pattern string) int {
	name, _, err := SplitPort(pattern)
	if err != nil {
		return 0
	}
	_, _, count, _ := parseRanges(name)
	return count
}

// Expand reads a host of an inventory, such as node[01:03].example:2222,
// and returns the names and the port, 0 if none is given. Errors leave out what
// may be a password: the value in NAME=VALUE, and the login in USER:PASSWORD@HOST.
func Expand(pattern string) (names []string, port int, err error) {
	names, port, err = expand(pattern)
	if err == nil || !strings.ContainsAny(pattern, "=@") {
		return names, port, err
	}
	shown := secret.WithoutValue(pattern)
	if user, rest, ok := strings.Cut(shown, ":"); ok && strings.Contains(pattern[len(user):], "@") {
		shown = user + ":…"
		if at := strings.LastIndexByte(rest, '@'); at >= 0 && !strings.Contains(pattern, "=") {
			shown += rest[at:]
		}
	}
	return nil, 0, fmt.Errorf("%q is not a host name", shown)
}

func expand(pattern string) (names []string, port int, err error) {
	name, port, err := SplitPort(pattern)
	if err != nil {
		return nil, 0, err
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return []string{name}, port, nil
	}
	names, err = expandRanges(name)
	if err != nil {
		return nil, 0, fmt.Errorf("host %q: %w", pattern, err)
	}
	for _, n := range names {
		assignment := strings.Contains(n, "=") && strings.ContainsFunc(n, unicode.IsSpace)
		if n == "" || n != strings.TrimSpace(n) || assignment || strings.ContainsAny(n, ",[]{}'\"") || strings.ContainsFunc(n, unicode.IsControl) {
			return nil, 0, fmt.Errorf("%q is not a host name", n)
		}
	}
	return names, port, nil
}

// SplitPort splits name:port and [address]:port. A bare IPv6 address has no port.
func SplitPort(s string) (name string, port int, err error) {
	if _, err := netip.ParseAddr(s); err == nil {
		return s, 0, nil
	}
	colon := strings.LastIndexByte(s, ':')
	if inner, ok := BracketedAddress(s); ok {
		return inner, 0, nil
	}
	if colon < 0 || strings.LastIndexByte(s, ']') > colon {
		return s, 0, nil
	}
	port, err = strconv.Atoi(s[colon+1:])
	if err != nil || port < 1 || port > 65535 {
		return "", 0, fmt.Errorf("host %q: port %q is not a number from 1 to 65535", s, s[colon+1:])
	}
	return unwrap(s[:colon]), port, nil
}

// unwrap removes brackets around a whole name, as in [::1], [web] and [web[1:3]], but
// not those of a range such as [1:3].
func unwrap(name string) string {
	inner, opened := strings.CutPrefix(name, "[")
	inner, closed := strings.CutSuffix(inner, "]")
	if !opened || !closed {
		return name
	}
	_, err := netip.ParseAddr(inner)
	begin, end := strings.IndexByte(inner, '['), strings.IndexByte(inner, ']')
	if err == nil || begin >= 0 && begin < end || begin+end == -2 && !strings.Contains(inner, ":") {
		return inner
	}
	return name
}

// BracketedAddress returns the address in [address], and whether s has that form.
func BracketedAddress(s string) (string, bool) {
	inner, opened := strings.CutPrefix(s, "[")
	inner, closed := strings.CutSuffix(inner, "]")
	_, err := netip.ParseAddr(inner)
	return inner, opened && closed && err == nil
}

// span is one range of a name.
type span struct {
	before         string // the text since the previous range
	from, to, step int
	show           func(int) string
}

// parseRanges returns every [first:last] and [first:last:step] of a name, the text after
// the last, and the number of combinations.
func parseRanges(name string) (spans []span, rest string, count int, err error) {
	for rest, count = name, 1; strings.Contains(rest, "["); {
		before, inside, _ := strings.Cut(rest, "[")
		var closed bool
		inside, rest, closed = strings.Cut(inside, "]")
		if !closed {
			return nil, "", 0, fmt.Errorf("a bracket is not closed")
		}
		s, err := parseRange(inside)
		if err != nil {
			return nil, "", 0, err
		}
		size := (s.to-s.from)/s.step + 1
		if size > maxRange/count {
			return nil, "", 0, fmt.Errorf("it expands to more than %d hosts", maxRange)
		}
		s.before = before
		spans, count = append(spans, s), count*size
	}
	return spans, rest, count, nil
}

func expandRanges(name string) ([]string, error) {
	spans, rest, count, err := parseRanges(name)
	if err != nil {
		return nil, err
	}
	names := make([]string, 0, count)
	var expand func(start []byte, spans []span)
	expand = func(start []byte, spans []span) {
		if len(spans) == 0 {
			names = append(names, string(start)+rest)
			return
		}
		s := spans[0]
		for i := range (s.to-s.from)/s.step + 1 {
			expand(append(start, s.before+s.show(s.from+i*s.step)...), spans[1:])
		}
	}
	expand(nil, spans)
	return names, nil
}

func parseRange(s string) (span, error) {
	parts := strings.Split(s, ":")
	if len(parts) < 2 || len(parts) > 3 || parts[1] == "" {
		return span{}, fmt.Errorf("range [%s] is not [first:last] or [first:last:step]", s)
	}
	step := 1
	if len(parts) == 3 {
		var err error
		if step, err = strconv.Atoi(parts[2]); err != nil || step < 1 {
			return span{}, fmt.Errorf("range [%s]: the step must be a positive number", s)
		}
	}
	first, last := parts[0], parts[1]
	if first == "" {
		first = "0"
	}
	from, to, show, err := rangeEnds(first, last)
	if err != nil {
		return span{}, fmt.Errorf("range [%s]: %w", s, err)
	}
	if from > to {
		return span{}, fmt.Errorf("range [%s] ends before it begins", s)
	}
	if (to-from)/step >= maxRange {
		return span{}, fmt.Errorf("range [%s] expands to more than %d hosts", s, maxRange)
	}
	return span{from: from, to: to, step: step, show: show}, nil
}

// letters is the alphabet of letter ranges, in Ansible's order.
const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// rangeEnds returns the bounds as numbers, and a function that formats each element.
func rangeEnds(first, last string) (from, to int, show func(int) string, err error) {
	if len(first) == 1 && len(last) == 1 && strings.Contains(letters, first) && strings.Contains(letters, last) {
		return strings.Index(letters, first), strings.Index(letters, last), func(i int) string { return letters[i : i+1] }, nil
	}
	a, errFirst := strconv.ParseUint(first, 10, 31)
	b, errLast := strconv.ParseUint(last, 10, 31)
	if errFirst != nil || errLast != nil {
		return 0, 0, nil, fmt.Errorf("the bounds must be two numbers or two letters")
	}
	width := 0
	if len(first) > 1 && first[0] == '0' {
		if len(first) != len(last) {
			return 0, 0, nil, fmt.Errorf("bounds with leading zeros must have the same length")
		}
		width = len(first)
	}
	return int(a), int(b), func(i int) string { return fmt.Sprintf("%0*d", width, i) }, nil
}
