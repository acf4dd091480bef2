package vars

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Condition evaluates when, until and the like. All items of a list must hold.
func (v *View) Condition(n value.Node) (bool, error) {
	if n.Kind == value.List {
		for _, item := range n.Items {
			if holds, err := v.Condition(item); !holds || err != nil {
				return false, err
			}
		}
		return true, nil
	}
	if n.Kind == value.Null && n.Form == value.AsWritten || n.Kind == value.Text && strings.TrimSpace(n.Text) == "" {
		v.warn(warning.AnsibleVersion, n.Place, "an empty condition is true here, but an error in Ansible 2.19 and later")
		return true, nil
	}
	got, err := v.noting(n)
	if err != nil {
		return false, located(n.Place, err)
	}
	holds, err := jinja.Truth(got)
	if _, ok := got.(bool); !ok && err == nil && !v.legacy {
		v.warn(warning.AnsibleVersion, n.Place, "this condition is %s, which is an error in Ansible 2.19 and later; compare it, or add | bool", describe(got))
		holds = holds && !v.setToFalse(n, got)
	}
	if err == nil && !v.legacy {
		err = v.checkFalseWords(n, got, holds)
	}
	return holds, located(n.Place, err)
}

// Expression returns the value of an expression without delimiters, as [View.Value] would.
func (v *View) Expression(n value.Node) (any, error) {
	got, err := v.expression(n)
	if err == nil {
		got, err = v.finish(got, finishing{})
	}
	return got, located(n.Place, err)
}

func (v *View) expression(n value.Node) (_ any, err error) {
	source := n.Text
	switch {
	case n.Kind == value.Verbatim:
		_, authored := v.run.authored.get(source)
		if tagged := n.Place.File != ""; (tagged || !authored) && !inert().MatchString(source) {
			return nil, errInjected
		}
	case n.Kind != value.Text:
		return v.Value(n)
	case isTemplate(n):
		if source, err = v.expand(n); err != nil {
			return nil, err
		}
	}
	t, err := v.run.parse(templateKey{source: strings.TrimSpace(source), expression: true})
	if err != nil {
		return nil, err
	}
	return v.execute(n.Place, func(env jinja.Environment) (any, error) { return env.Value(t) })
}

// inert matches text that does nothing as an expression, whoever wrote it.
var inert = lazyregexp.New(`^\s*(-?[0-9]+(\.[0-9]+)?|[Tt]rue|[Ff]alse)\s*$`)

// expand returns the expression that a condition with {{ }} stands for. Within a string, a
// template is data. Elsewhere, only an author's text is inserted as it is.
func (v *View) expand(n value.Node) (string, error) {
	if outside := quotedText().ReplaceAllString(n.Text, ""); strings.Contains(outside, "{%") {
		return v.splice(n, n.Text)
	}
	var out strings.Builder
	for text := n.Text; text != ""; {
		end := 1
		switch {
		case text[0] == '\'' || text[0] == '"':
			var joined string
			joined, end = interpolated(text)
			out.WriteString(joined)
		case strings.HasPrefix(text, "{{"):
			end = closing(text)
			if end < 0 {
				end = len(text)
			}
			part, err := v.splice(n, text[:end])
			if err != nil {
				return "", err
			}
			out.WriteString(part)
		default:
			out.WriteByte(text[0])
		}
		text = text[end:]
	}
	return out.String(), nil
}

var quotedText = lazyregexp.New(`'[^']*'|"[^"]*"`)

// splice returns what takes the place of a template in an expression.
func (v *View) splice(n value.Node, template string) (string, error) {
	n.Text = template
	own := v.fresh() // to see what this alone reads
	own.readings = v.readings
	got, err := own.template(n)
	if err != nil {
		return "", err
	}
	text, isText := asText(got)
	switch got.(type) {
	case nil:
		if !isWhole(template) { // such as an if that prints nothing
			return "", nil
		}
	case bool, int64, jinja.BigInt, float64:
		return jinja.String(got)
	}
	if !isText && isWhole(template) {
		return "(" + inside(template) + ")", nil
	} else if !isText {
		return "", errInjected
	}
	_, authored := v.run.authored.get(text)
	if (own.read.data || own.read.locals && !authored) && !inert().MatchString(text) {
		return "", errInjected
	}
	return text, nil
}

// interpolated rewrites the string at the start of text, 'a{{ b }}c', as ('a' ~ (b) ~ 'c'). It
// also returns where the string ends.
func interpolated(text string) (string, int) {
	quote, start := text[:1], 1
	var parts []string
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == text[0] && parts == nil:
			return text[:i+1], i + 1
		case text[i] == text[0]:
			return "(" + strings.Join(append(parts, quote+text[start:i+1]), " ~ ") + ")", i + 1
		case strings.HasPrefix(text[i:], "{{") && closing(text[i:]) > 0:
			end := i + closing(text[i:])
			parts = append(parts, quote+text[start:i]+quote, "("+inside(text[i:end])+")")
			start, i = end, end-1
		}
	}
	return text, len(text)
}

// closing returns where the {{ }} at the start of text ends, or -1.
func closing(text string) int {
	depth, quote := 0, byte(0)
	for i := 2; i < len(text); i++ {
		switch c := text[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '"':
			quote = c
		case depth == 0 && strings.HasPrefix(text[i:], "}}"):
			return i + 2
		case c == '{':
			depth++
		case c == '}':
			depth--
		}
	}
	return -1
}

// inside returns the expression in {{ }}.
func inside(template string) string {
	template = strings.TrimSpace(template)
	return strings.TrimSuffix(strings.TrimPrefix(template[2:len(template)-2], "-"), "-")
}
