package jinja

import (
	"cmp"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// layout is a parsed format specification.
type layout struct {
	fill, align, sign, grouping string
	alternate                   bool
	width, precision            int64 // a precision of -1 is none
	verb                        string
}

var (
	conversion    = lazyregexp.New(`(?s)%(\([^)]*\))?([-+0 #]*)(\*|\d*)(\.(?:\*|\d*))?[hlL]?(.?)`)
	specification = lazyregexp.New(`(?s)^(?:(.)?([<>=^]))?([-+ ])?(#)?(0)?(\d*)([,_])?(?:\.(\d+))?([bcdeEfFgGnosxX%])?$`)
	field         = lazyregexp.New(`\{\{|\}\}|\{([^{}!:]*)(?:!([^{}:]*))?(?::((?:[^{}]|\{[^{}]*\})*))?\}|[{}]`)
	fieldStep     = lazyregexp.New(`^(?:\.([^.\[]+)|\[([^\]]+)\])`)
)

// substitute replaces each match with what f makes of its groups.
func substitute(pattern *regexp.Regexp, s string, f func(groups []string) string) string {
	total := 0
	return pattern.ReplaceAllStringFunc(s, func(match string) string {
		text := f(pattern.FindStringSubmatch(match))
		total += len(text)
		reserve(int64(total), 1)
		return text
	})
}

// percent is Python's % operator for strings.
func percent(format string, args []any) string {
	var named Mapping
	if len(args) == 1 {
		named, _ = args[0].(Mapping)
	}
	next := func() (v any) {
		if len(args) == 0 {
			panic(failf("the format needs more arguments"))
		}
		v, args = args[0], args[1:]
		return v
	}
	number := func(text string) int64 {
		if text == "*" {
			return as[int64](next())
		}
		return parseInt("0"+text, 10)
	}
	text := substitute(conversion(), format, func(m []string) string {
		if m[0] == "%%" {
			return "%"
		}
		key, flags, l := m[1], m[2], layout{fill: " ", align: ">", width: number(m[3]), precision: -1, verb: m[5]}
		if m[4] != "" {
			l.precision = max(number(m[4][1:]), 0)
		}
		if key == "" {
			return l.convert(next(), flags)
		}
		if named == nil {
			panic(failf("the format needs a mapping"))
		}
		v := get(named, key[1:len(key)-1])
		if isMissing(v) {
			panic(failf("the mapping lacks a key that the format needs"))
		}
		return l.convert(v, flags)
	})
	if len(args) > 0 && named == nil {
		panic(failf("the format has too many arguments"))
	}
	return text
}

// convert formats a value for the % operator.
func (l layout) convert(v any, flags string) string {
	if l.width < 0 || strings.Contains(flags, "-") {
		l.width, l.align = max(l.width, -l.width), "<"
	}
	switch l.verb {
	case "s":
		return l.text(str(v))
	case "r":
		return l.text(repr(v))
	case "c":
		if text, ok := plain(v).(string); ok && utf8.RuneCountInString(text) == 1 {
			return l.pad("", text)
		}
		return l.integer(wide(v))
	}
	if l.align == ">" && strings.Contains(flags, "0") {
		l.fill, l.align = "0", "="
	}
	l.alternate = strings.Contains(flags, "#")
	if strings.Contains(flags, "+") {
		l.sign = "+"
	} else if strings.Contains(flags, " ") {
		l.sign = " "
	}
	switch l.verb {
	case "d", "i", "u":
		l.verb = "d"
		if is[float64](v) {
			v = wholePart(float(v))
		}
		fallthrough
	case "o", "x", "X":
		return l.integer(wide(v))
	case "e", "E", "f", "F", "g", "G":
		return l.float(float(v))
	}
	panic(failf("the format has an unknown conversion"))
}

// formatFields is Python's str.format.
func formatFields(format string, args []any, named Mapping) string {
	automatic := int64(0)
	var expand func(m []string) string
	expand = func(m []string) string {
		switch m[0] {
		case "{{", "}}":
			return m[0][:1]
		case "{", "}":
			panic(failf("the format has a single brace"))
		}
		end := strings.IndexAny(m[1]+".", ".[")
		key := integerOrText(m[1][:end])
		if key == "" {
			key, automatic = automatic, automatic+1
		}
		var v any
		if is[string](key) {
			v = get(named, key)
		} else {
			v = item(args, key)
		}
		for path := m[1][end:]; path != ""; {
			step := fieldStep().FindStringSubmatch(path)
			if step == nil {
				panic(failf("the format has an invalid field"))
			}
			v, path = item(v, integerOrText(step[1]+step[2])), path[len(step[0]):]
		}
		switch {
		case isMissing(v):
			panic(failf("the format needs an argument that is missing"))
		case m[2] == "s":
			v = str(v)
		case m[2] == "r":
			v = repr(v)
		case m[2] != "":
			panic(failf("the format has an unknown conversion"))
		}
		return formatValue(v, substitute(field(), m[3], expand))
	}
	return substitute(field(), format, expand)
}

// formatValue is Python's format.
func formatValue(v any, spec string) string {
	if spec == "" {
		return str(v)
	}
	m := specification().FindStringSubmatch(spec)
	if m == nil {
		panic(failf("the format specification is invalid"))
	}
	l := layout{fill: cmp.Or(m[1], m[5], " "), align: m[2], sign: strings.Trim(m[3], "-"), alternate: m[4] != "", grouping: m[7], precision: -1, verb: m[9]}
	l.width = parseInt("0"+m[6], 10)
	if m[8] != "" {
		l.precision = parseInt(m[8], 10)
	}
	if text, ok := defined(v).(string); ok && (l.verb == "" || l.verb == "s") && m[3]+m[4]+m[7] == "" && l.align != "=" {
		l.align = cmp.Or(l.align, "<")
		return l.text(text)
	}
	if l.align == "" && m[5] != "" {
		l.align = "="
	}
	whole := isInteger(v)
	switch {
	case whole && strings.Contains("bcdnoxX", l.verb) && l.precision < 0:
		return l.integer(wide(v))
	case isNumber(v) && strings.Contains("eEfFgG%", l.verb) && (l.verb != "" || !whole):
		return l.float(float(v))
	}
	panic(mismatchf("the format specification does not fit %s", describe(v)))
}

func (l layout) text(s string) string {
	if l.precision >= 0 {
		s = str(slice(s, nil, l.precision, nil))
	}
	return l.pad("", s)
}

func (l layout) integer(i *big.Int) string {
	base, prefix := 10, ""
	switch l.verb {
	case "c":
		if i.Sign() < 0 || i.Cmp(big.NewInt(utf8.MaxRune)) > 0 {
			panic(failf("the number is not a character"))
		}
		return l.pad("", string(rune(i.Int64())))
	case "b":
		base = 2
	case "o":
		base = 8
	case "x", "X":
		base = 16
	}
	if l.alternate && base != 10 {
		prefix = "0" + l.verb
	}
	body := justify("rjust", strings.TrimPrefix(digitsOf(i, base), "-"), l.precision, "0")
	if l.verb == "X" {
		body = strings.ToUpper(body)
	}
	if base != 10 {
		return l.number(i.Sign() < 0, prefix, body, "", 4)
	}
	return l.number(i.Sign() < 0, "", body, "", 3)
}

func (l layout) float(f float64) string {
	reserve(l.precision, 1)
	size, precision := math.Abs(f), int(l.precision)
	if precision < 0 {
		precision = 6
	}
	var body string
	switch verb := strings.ToLower(l.verb); {
	case !isFinite(f):
		body, l.grouping, l.alternate = FormatFloat(size)+strings.Trim(verb, "efg"), "", false
	case verb == "%":
		body = strconv.FormatFloat(finite(size*100), 'f', precision, 64) + "%"
	case verb == "e" || verb == "f":
		body = strconv.FormatFloat(size, verb[0], precision, 64)
	case verb == "" && l.precision < 0:
		body = FormatFloat(size)
	default:
		body = l.general(size, max(precision, 1))
	}
	if l.verb != strings.ToLower(l.verb) {
		body = strings.ToUpper(body)
	}
	end := strings.IndexAny(body+".", ".eE%")
	rest := body[end:]
	if l.alternate && !strings.HasPrefix(rest, ".") {
		rest = "." + rest
	}
	return l.number(math.Signbit(f) && !math.IsNaN(f), "", body[:end], rest, 3)
}

// general formats a number with that many significant digits.
func (l layout) general(f float64, significant int) string {
	body, power, _ := strings.Cut(strconv.FormatFloat(f, 'e', significant-1, 64), "e")
	suffix, limit := "e"+power, significant
	if l.verb == "" {
		limit--
	}
	if p := int(parseInt(power, 10)); p >= -4 && p < limit {
		body, suffix = strconv.FormatFloat(f, 'f', significant-1-p, 64), ""
	}
	if strings.Contains(body, ".") && !l.alternate {
		body = strings.TrimSuffix(strings.TrimRight(body, "0"), ".")
	}
	if l.verb == "" && suffix == "" && !strings.Contains(body, ".") {
		suffix = ".0"
	}
	return body + suffix
}

// number adds the sign, the separators between groups of digits, and the padding.
func (l layout) number(negative bool, prefix, whole, rest string, group int) string {
	if negative {
		l.sign = "-"
	}
	prefix = l.sign + prefix
	if l.grouping != "" {
		if room := l.width - int64(len(prefix)+len(rest)); l.fill == "0" && l.align == "=" {
			whole = justify("rjust", whole, room-(room-1)/int64(group+1), "0")
		}
		first := (len(whole)-1)%group + 1
		groups := []string{whole[:first]}
		for i := first; i < len(whole); i += group {
			groups = append(groups, whole[i:i+group])
		}
		whole = strings.Join(groups, l.grouping)
	}
	return l.pad(prefix, whole+rest)
}

func (l layout) pad(prefix, body string) string {
	room := max(l.width-int64(len(prefix)+utf8.RuneCountInString(body)), 0)
	fill := func(n int64) string { return str(repeat(l.fill, n)) }
	switch l.align {
	case "<":
		return prefix + body + fill(room)
	case "^":
		return fill(room/2) + prefix + body + fill(room-room/2)
	case "=":
		return prefix + fill(room) + body
	}
	return fill(room) + prefix + body
}
