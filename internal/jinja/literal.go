package jinja

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

var (
	errNotLiteral = errors.New("not a Python literal")

	pythonSpace  = regexp.MustCompile(`^(?:\s|#.*|\\\n)+`)
	pythonFloat  = regexp.MustCompile(`^(?:(?:` + digits + `\.(?:` + digits + `)?|\.` + digits + `)(?:` + exponent + `)?|` + digits + exponent + `)`)
	pythonString = regexp.MustCompile(`(?s)^[uU]?(?:'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*")`)
	pythonExotic = regexp.MustCompile(`^(?:[rRbB]{1,2}['"]|[uU]?(?:'''|""")|\.\.\.|set\(\)|[\d.]+[jJ]\b)`)
	pythonEscape = regexp.MustCompile(`(?s)\\(?:[0-7]{1,3}|x.{2}|u.{4}|U.{8}|.)`)
)

// literalOrText returns the Python literal that text spells, or else the text. With json,
// true, false and null are literals too.
func literalOrText(text string, json bool) (value any) {
	if strings.HasPrefix(text, " ") || strings.HasPrefix(text, "\t") {
		return text
	}
	r := literalReader{scanner: scanner{rest: text}, json: json}
	err := try(func() { value = r.tuple("") })
	lastLine := text[strings.LastIndexByte(text, '\n')+1:]
	if err == errNotLiteral || lastLine != "" && strings.TrimSpace(lastLine) == "" { // Python rejects the indentation
		return text
	}
	check(err)
	if s, ok := value.(string); ok { // Ansible puts the quotes back
		return text[:1] + s + text[:1]
	}
	return value
}

// literalReader is Python's ast.literal_eval.
type literalReader struct {
	scanner
	json  bool
	depth int
}

// take consumes a symbol, and reports whether it is next. "" is the end of the text.
func (r *literalReader) take(symbol string) (ok bool) {
	if r.scan(pythonSpace) && r.depth == 0 && r.rest != "" && strings.Contains(r.match, "\n") {
		check(errNotLiteral) // only brackets continue a line
	}
	r.rest, ok = strings.CutPrefix(r.rest, symbol)
	return ok && (symbol != "" || r.rest == "")
}

// each reads comma-separated items up to end, and reports whether there was a comma.
func (r *literalReader) each(end string, item func()) (comma bool) {
	for !r.take(end) {
		if item(); r.take(end) {
			break
		}
		if comma = r.take(","); !comma {
			check(errNotLiteral)
		}
	}
	return comma
}

func (r *literalReader) tuple(end string) any {
	var all Tuple
	if comma := r.each(end, func() { all = append(all, r.value()) }); !comma && len(all) == 1 {
		return all[0]
	}
	if end == "" && len(all) == 0 {
		check(errNotLiteral)
	}
	return all
}

func (r *literalReader) value() any {
	if r.depth++; r.depth > maxNesting {
		check(errNotLiteral)
	}
	defer func() { r.depth-- }()
	switch {
	case r.take("("):
		return r.tuple(")")
	case r.take("["):
		all := []any{}
		r.each("]", func() { all = append(all, r.value()) })
		return all
	case r.take("{"):
		return r.dict()
	case r.take("-"):
		return negate(r.number())
	case r.take("+"):
		return r.number()
	case r.scan(pythonExotic):
		panic(failf(`the result looks like a Python literal that is not supported; "| string" keeps it as text`))
	case pythonString.MatchString(r.rest):
		var text strings.Builder
		for r.scan(pythonString) {
			quoted := strings.TrimLeft(r.match, "uU")
			text.WriteString(unescape(quoted[1 : len(quoted)-1]))
			r.scan(pythonSpace)
		}
		return text.String()
	case !r.scan(nameSyntax):
		return r.number()
	case r.match == "True", r.json && r.match == "true":
		return true
	case r.match == "False", r.json && r.match == "false":
		return false
	case r.match == "None", r.json && r.match == "null":
		return nil
	}
	panic(failure{errNotLiteral})
}

func (r *literalReader) number() any {
	switch r.scan(pythonSpace); {
	case r.scan(pythonFloat):
		return parseFloat(r.match)
	case r.scan(integerSyntax):
		return parseInt(r.match, 0)
	}
	panic(failure{errNotLiteral})
}

func (r *literalReader) dict() any {
	d, set := &dict{}, false
	r.each("}", func() {
		if key := r.value(); r.take(":") {
			d.set(key, r.value())
		} else {
			set = true
		}
	})
	if set {
		panic(failf(`the result looks like a Python set, which is not supported; "| string" keeps it as text`))
	}
	return d
}

// unescape resolves the escapes of a Python string. Unknown ones are kept.
func unescape(s string) string {
	return pythonEscape.ReplaceAllStringFunc(s, func(escape string) string {
		switch c := escape[1]; {
		case c == '\n':
			return ""
		case c == '\'' || c == '"':
			return escape[1:]
		case c >= '0' && c <= '7':
			return string(rune(parseInt(escape[1:], 8)))
		case c < 0x80 && !strings.ContainsRune(`\abfnrtvxuUN`, rune(c)):
			return escape
		}
		c, _, _, err := strconv.UnquoteChar(escape, 0)
		if err != nil {
			panic(failf("a string has an escape that is not supported"))
		}
		return string(c)
	})
}
