package jinja

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyliteral"
)

const (
	digits   = pyliteral.Digits
	exponent = pyliteral.Exponent
)

// Literal returns the list or mapping that text spells in Python or JSON, if it does.
func Literal(text string) (v any, ok bool) {
	text = strings.TrimSpace(text)
	if text == "" || text[0] != '[' && text[0] != '{' {
		return nil, false
	}
	if try(func() { v = literalOrText(text, true) }) != nil || !is[[]any](v) && !is[Mapping](v) {
		return nil, false
	}
	return v, true
}

// literalOrText returns the Python literal that text spells, or else the text. With json,
// true, false and null are literals too.
func literalOrText(text string, json bool) any {
	if strings.HasPrefix(text, " ") || strings.HasPrefix(text, "\t") {
		return text
	}
	literal, _, err := pyliteral.Parse(text, json)
	switch lastLine := text[strings.LastIndexByte(text, '\n')+1:]; {
	case lastLine != "" && strings.TrimSpace(lastLine) == "": // Python rejects the indentation
		return text
	case errors.Is(err, pyliteral.ErrUnsupported):
		panic(unsupportedLiteral())
	case err != nil:
		return text
	case literal.Kind == pyliteral.String: // Ansible puts the quotes back
		return text[:1] + literal.Text + text[:1]
	}
	return fromLiteral(literal)
}

func unsupportedLiteral() failure {
	return lackf(`the result looks like a Python literal that is not supported; "| string" keeps it as text`)
}

func fromLiteral(l pyliteral.Literal) any {
	items := make([]any, len(l.Items))
	for i, item := range l.Items {
		items[i] = fromLiteral(item)
	}
	switch l.Kind {
	case pyliteral.None:
		return nil
	case pyliteral.Bool:
		return l.Text == "true"
	case pyliteral.Int:
		return anyInteger(l.Text, 0)
	case pyliteral.Float:
		return parseFloat(l.Text)
	case pyliteral.String:
		return l.Text
	case pyliteral.List:
		return items
	case pyliteral.Tuple:
		return Tuple(items)
	case pyliteral.Dict:
		d := &Dict{}
		for i := 0; i < len(items); i += 2 {
			d.set(items[i], items[i+1])
		}
		return d
	case pyliteral.Set:
		panic(lackf(`the result looks like a Python set, which is not supported; "| string" keeps it as text`))
	}
	panic(unsupportedLiteral())
}
