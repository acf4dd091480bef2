package jinja

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

var (
	decimalInteger = regexp.MustCompile(`^[-+]?` + digits + `$`)
	decimalFloat   = regexp.MustCompile(`^[-+]?(?:(?:` + digits + `(?:\.(?:` + digits + `)?)?|\.` + digits + `)(?:` + exponent + `)?|(?i:inf|infinity|nan))$`)
)

// textOf returns the text of a string or a [Placeholder].
func textOf(v any) (string, bool) {
	if is[string](v) || is[Placeholder](v) {
		return str(v), true
	}
	return "", false
}

func toBool(v any) any {
	if s, ok := textOf(v); ok {
		return slices.Contains([]string{"yes", "on", "1", "true"}, strings.ToLower(s))
	}
	if v == nil {
		return nil
	}
	return equal(v, true)
}

func toInt(v, fallback any) any {
	if s, _ := textOf(v); decimalInteger.MatchString(strings.TrimSpace(s)) {
		return parseInt(strings.TrimSpace(s), 10)
	}
	if i, ok := numeric(v).(int64); ok {
		return i
	}
	if f, ok := toFloat(v, nil).(float64); ok {
		return truncate(f)
	}
	return fallback
}

func toFloat(v, fallback any) any {
	s, _ := textOf(v)
	switch s = strings.TrimSpace(s); {
	case isNumber(v):
		return float(v)
	case decimalFloat.MatchString(s):
		return parseFloat(s)
	case strings.ContainsFunc(s, func(c rune) bool { return c > unicode.MaxASCII && unicode.IsDigit(c) }):
		panic(failf("only ASCII digits are supported"))
	}
	return fallback
}

func round(v any, precision int64, method string) any {
	if precision < 0 || precision > 15 {
		panic(failf("only precisions from 0 to 15 are supported"))
	}
	switch scale := math.Pow10(int(precision)); method {
	case "common":
		if i, ok := numeric(v).(int64); ok {
			return i
		}
		return parseFloat(strconv.FormatFloat(float(v), 'f', int(precision), 64))
	case "ceil":
		return float(truncate(math.Ceil(float(v)*scale))) / scale
	case "floor":
		return float(truncate(math.Floor(float(v)*scale))) / scale
	}
	panic(failf("the method must be common, ceil or floor"))
}
