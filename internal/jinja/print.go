package jinja

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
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
		return FormatFloat(finite(v))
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
	case view:
		check(errView)
	}
	panic(failf("%s cannot be part of text", describe(v)))
}

// FormatFloat formats a finite number as Python does.
func FormatFloat(f float64) string {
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

var conversion = regexp.MustCompile(`(?s)%([-+0 ]*)(\d{0,3})(\.\d{1,2})?(.?)`)

// percent is Python's % operator for strings.
func percent(format string, args []any) string {
	text := conversion.ReplaceAllStringFunc(format, func(spec string) string {
		if spec == "%%" {
			return "%"
		}
		if len(args) == 0 {
			panic(failf("the format needs more arguments"))
		}
		m, arg := conversion.FindStringSubmatch(spec), args[0]
		args = args[1:]
		switch flags, precision, verb := m[1], m[3], m[4]; {
		case verb == "s" && !strings.Contains(flags, "0"):
			return fmt.Sprintf(spec, str(arg))
		case verb == "f":
			return fmt.Sprintf(spec, float(arg))
		case verb == "d" && precision == "" && is[float64](arg):
			return fmt.Sprintf(spec, truncate(float(arg)))
		case verb != "" && strings.Contains("doxX", verb) && precision == "":
			return fmt.Sprintf(spec, as[int64](numeric(arg)))
		}
		panic(failf("only the formats %%s, %%d, %%f, %%o and %%x are supported"))
	})
	if len(args) > 0 {
		panic(failf("the format has too many arguments"))
	}
	return text
}
