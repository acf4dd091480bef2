package haproxy

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// directives collects the lines of a section, or the arguments of one line. Its
// methods skip zero values.
type directives []string

func (d *directives) add(words ...string) {
	words = slices.DeleteFunc(words, func(w string) bool { return w == "" })
	if len(words) > 0 {
		*d = append(*d, strings.Join(words, " "))
	}
}

func (d *directives) addIf(wanted bool, words ...string) {
	if wanted {
		d.add(words...)
	}
}

func (d *directives) text(keyword, value string) { d.addIf(value != "", keyword, value) }

func (d *directives) number(keyword string, n int) { d.addIf(n > 0, keyword, strconv.Itoa(n)) }

func (d *directives) duration(keyword string, t time.Duration) { d.addIf(t > 0, keyword, duration(t)) }

func (d *directives) rules(acls map[string]string, rules []string) {
	for _, name := range slices.Sorted(maps.Keys(acls)) {
		d.add("acl", name, acls[name])
	}
	*d = append(*d, rules...)
}

func (d directives) inline() string { return strings.Join(d, " ") }

// block returns a section whose heading is the first directive.
func (d directives) block() string { return strings.Join(d, "\n  ") }

// snippet returns the non-empty lines of free text.
func snippet(text string) (d directives) {
	for line := range strings.Lines(text) {
		d.add(strings.TrimSpace(line))
	}
	return d
}

// unquotable holds the characters that must not be passed to quote.
const unquotable = "'\n\r\t \x00"

// quote returns one argument in haproxy's notation.
func quote(s string) string {
	if argument().MatchString(s) {
		return s
	}
	return "'" + s + "'"
}

// duration returns d in haproxy's notation, in seconds or milliseconds.
func duration(d time.Duration) string {
	if d%time.Second == 0 {
		return strconv.FormatInt(int64(d/time.Second), 10) + "s"
	}
	return strconv.FormatInt(int64(d/time.Millisecond), 10) + "ms"
}
