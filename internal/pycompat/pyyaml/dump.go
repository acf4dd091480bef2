package pyyaml

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Options are the arguments of PyYAML's dump.
type Options struct {
	Indent        int    // from 2 to 9; anything else means 2
	Width         int    // where lines are folded; zero means 80, and negative never
	Flow          *bool  // nil writes only collections of scalars in flow style
	Style         string // of all scalars: ', ", | or >; empty for the simplest that fits
	LineBreak     string // empty means "\n"
	ASCII         bool   // escape all other characters
	Canonical     bool   // tag and quote everything, and ignore Flow and Style
	ExplicitStart bool
	ExplicitEnd   bool

	Blocks bool // write text of several lines in literal style, which PyYAML never chooses
}

// Timestamp is a date or a time, which [Dump] writes without quotes.
type Timestamp string

// Vault is the text of ansible-vault, which [Dump] tags with !vault.
type Vault string

// Digits is an integer of any size.
type Digits string

// Dump writes a value as one document.
func Dump(v any, o Options) string {
	if o.Indent < 2 || o.Indent > 9 {
		o.Indent = 2
	}
	if o.Width < 0 {
		o.Width = math.MaxInt
	} else if o.Width <= 2*o.Indent {
		o.Width = 80
	}
	w := &writer{Options: o, margin: -1, spaced: true, indenting: true}
	if o.ExplicitStart || o.Canonical {
		w.indicator("---", true)
	}
	if o.Canonical {
		w.startLine()
		w.canonical(v)
	} else {
		w.node(v, asItem)
	}
	w.startLine()
	if o.ExplicitEnd || w.openEnded {
		w.write("...\n")
	}
	if o.LineBreak == "\r" || o.LineBreak == "\r\n" {
		return strings.ReplaceAll(w.out.String(), "\n", o.LineBreak)
	}
	return w.out.String()
}

// role is where a node stands.
type role int

const (
	asItem      role = iota // or as the document
	asValue                 // or as a key after "?"
	asSimpleKey             // a key without "?"
)

type writer struct {
	Options
	out       strings.Builder
	column    int
	margin    int  // negative outside any collection
	inFlow    bool // inside brackets or braces
	spaced    bool // the output ends with white space, or needs none
	indenting bool // the line has only indentation, "-", "?" and ":"
	openEnded bool // the last scalar keeps its final line breaks
}

func (w *writer) write(s string) {
	w.out.WriteString(s)
	w.column += utf8.RuneCountInString(s)
	w.spaced, w.indenting = false, false
}

func (w *writer) lineBreak(c rune) {
	w.out.WriteRune(c)
	w.column, w.spaced, w.indenting = 0, true, true
}

// startLine moves to the margin, on a new line unless this one is still being indented.
func (w *writer) startLine() {
	margin := max(w.margin, 0)
	if !w.indenting || w.column > margin || w.column == margin && !w.spaced {
		w.lineBreak('\n')
	}
	w.write(strings.Repeat(" ", margin-w.column))
	w.spaced, w.indenting = true, true
}

func (w *writer) indicator(s string, separate bool) {
	if separate && !w.spaced {
		w.write(" ")
	}
	w.write(s)
}

// entry starts a line with an indicator that counts as indentation.
func (w *writer) entry(indicator string) {
	w.startLine()
	w.write(indicator)
	w.indenting = true
}

func (w *writer) node(v any, as role) {
	defer func(margin int, inFlow bool) { w.margin, w.inFlow = margin, inFlow }(w.margin, w.inFlow)
	outer := w.margin
	w.margin = max(outer, 0) + w.Indent
	switch v := v.(type) {
	case []any:
		if w.flows(v) {
			w.flow("[", "]", len(v), func(i int) { w.node(v[i], asItem) })
			return
		}
		if outer < 0 || as == asValue && !w.indenting {
			w.margin = max(outer, 0)
		}
		for _, item := range v {
			w.entry("-")
			w.node(item, asItem)
		}
	case Map:
		values := make([]any, 0, 2*len(v))
		for _, p := range v {
			values = append(values, p.Key, p.Value)
		}
		if w.flows(values) {
			w.flow("{", "}", len(v), func(i int) { w.pair(v[i]) })
			return
		}
		if outer < 0 {
			w.margin = 0
		}
		for _, p := range v {
			w.startLine()
			w.pair(p)
		}
	default:
		w.scalar(v, as)
	}
}

func (w *writer) flows(values []any) bool {
	if w.inFlow || len(values) == 0 {
		return true
	}
	if w.Flow != nil {
		return *w.Flow
	}
	return w.Style == "" && !slices.ContainsFunc(values, needsBlock)
}

func needsBlock(v any) bool {
	switch v.(type) {
	case []any, Map, Vault:
		return true
	}
	return false
}

func (w *writer) flow(left, right string, count int, item func(int)) {
	w.indicator(left, true)
	w.inFlow, w.spaced = true, true
	for i := range count {
		if i > 0 {
			w.write(",")
		}
		if w.column > w.Width {
			w.startLine()
		}
		item(i)
	}
	w.write(right)
}

func (w *writer) pair(p Pair) {
	if key := spell(p.Key); len(key) <= 128 && !strings.ContainsFunc(key, isBreak) {
		w.node(p.Key, asSimpleKey)
		w.write(":")
	} else if w.inFlow {
		w.indicator("?", true)
		w.node(p.Key, asValue)
		if w.column > w.Width {
			w.startLine()
		}
		w.indicator(":", true)
	} else {
		w.entry("?")
		w.node(p.Key, asValue)
		w.entry(":")
	}
	w.node(p.Value, asValue)
}

// spell returns the text of a scalar.
func spell(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case Timestamp:
		return string(v)
	case Vault:
		return string(v)
	case Digits:
		return string(v)
	case bool:
		return strconv.FormatBool(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		if math.IsInf(v, 0) || math.IsNaN(v) {
			return map[string]string{"+Inf": ".inf", "-Inf": "-.inf", "NaN": ".nan"}[strconv.FormatFloat(v, 'f', -1, 64)]
		}
		text := strconv.FormatFloat(v, 'f', -1, 64)
		if size := math.Abs(v); size >= 1e16 || size != 0 && size < 1e-4 {
			text = strconv.FormatFloat(v, 'e', -1, 64)
		}
		if digits, _, _ := strings.Cut(text, "e"); !strings.Contains(digits, ".") {
			return digits + ".0" + text[len(digits):]
		}
		return text
	}
	return "null"
}
