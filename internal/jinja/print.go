package jinja

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

var errView = errors.New(`the result of range, keys, values or items needs "| list" here`)

// str is Python's str.
func str(v any) string {
	switch v := plain(v).(type) {
	case string:
		return v
	case Placeholder:
		text, err := v.Text()
		check(err)
		return text
	case Undefined:
		if v.blank {
			return ""
		}
	}
	return repr(v)
}

// repr is Python's repr.
func repr(v any) string {
	switch v := defined(v).(type) {
	case nil:
		return "None"
	case bool:
		if v {
			return "True"
		}
		return "False"
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return FormatFloat(v)
	case BigInt:
		return digitsOf(v.Int(), 10)
	case string:
		return quote(v)
	case []any:
		return "[" + strings.Join(mapped(v, repr), ", ") + "]"
	case Tuple:
		if len(v) == 1 {
			return "(" + repr(v[0]) + ",)"
		}
		return "(" + strings.Join(mapped(v, repr), ", ") + ")"
	case Mapping:
		return "{" + strings.Join(mapped(keysOf(v), func(key any) string { return repr(key) + ": " + repr(get(v, key)) }), ", ") + "}"
	case datetime:
		return v.iso(" ", "auto")
	case timedelta:
		return v.String()
	case view:
		check(errView)
	}
	panic(unusable(v, "part of text"))
}

// unusable is the failure for a value that cannot leave a template.
func unusable(v any, as string) failure {
	switch v := v.(type) {
	case *method:
		return failf("%s is a Python method; call it, or write ['%[1]s'] for an existing key", v.name)
	case global:
		return failf("%s is not set, and is also the name of a function", string(v))
	}
	return failf("%s cannot be %s", describe(v), as)
}

func isSpace(c rune) bool { return syntax.IsSpace(c) }

// FormatFloat formats a number as Python does.
func FormatFloat(f float64) string {
	if !isFinite(f) {
		return strings.ToLower(strings.TrimPrefix(strconv.FormatFloat(f, 'f', -1, 64), "+"))
	}
	if size := math.Abs(f); size >= 1e16 || size != 0 && size < 1e-4 {
		return strconv.FormatFloat(f, 'e', -1, 64)
	}
	text := strconv.FormatFloat(f, 'f', -1, 64)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text
}

func quote(s string) string {
	mark := '\''
	if strings.Contains(s, "'") && !strings.Contains(s, `"`) {
		mark = '"'
	}
	var out strings.Builder
	for _, c := range s {
		switch {
		case c == mark || c == '\\':
			out.WriteString(`\` + string(c))
		case strconv.IsPrint(c):
			out.WriteRune(c)
		case c < 0x100 && !strings.ContainsRune("\t\n\r", c):
			fmt.Fprintf(&out, `\x%02x`, c)
		default:
			out.WriteString(strings.Trim(strconv.QuoteRune(c), "'"))
		}
	}
	return string(mark) + out.String() + string(mark)
}
