package vars

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// A condition is explained by the values that it has read. Nothing is evaluated for that, since a
// lookup may have effects.

// decision is a condition that a view has evaluated.
type decision struct {
	at       value.Place
	text     string
	readings []jinja.Reading
}

// noting evaluates a condition, and keeps what it reads.
func (v *View) noting(n value.Node) (any, error) {
	in, _ := v.present(n, true)
	if v.quiet {
		return in.expression(n)
	}
	var readings []jinja.Reading
	outer := in.readings
	in.readings = &readings
	got, err := in.expression(n)
	in.readings, v.decided = outer, append(v.decided, decision{n.Place, n.Text, readings})
	return got, err
}

// maxShown is how many characters of a value are shown.
const maxShown = 200

var namePart = lazyregexp.New(`[\w-]+`)

// Values returns the variables that the view has read for the conditions, each once. The marks are
// those of the task. With [Output], the values with text are private; with [Withheld], none may be shown.
func (v *View) Values(mask func(string) string, marks Marks, conditions ...value.Node) (all []program.Value) {
	for _, d := range v.decided {
		if !slices.ContainsFunc(conditions, func(n value.Node) bool { return n.Place == d.at && n.Text == d.text }) {
			continue
		}
		for _, r := range d.readings {
			if slices.ContainsFunc(all, func(known program.Value) bool { return known.Name == r.Name }) {
				continue
			}
			s := renderer{run: v.run, mask: mask, marks: marks}
			s.value(r.Value, r.Name, false)
			all = append(all, program.Value{Name: r.Name, Text: shorten(s.String()), Private: marks.Has(Output) && s.hasText})
		}
	}
	return all
}

func shorten(text string) string {
	if len(text) > maxShown {
		if runes := []rune(text); len(runes) > maxShown {
			return string(runes[:maxShown]) + "…"
		}
	}
	return text
}

// renderer writes the beginning of a value on one line. It hides secrets in each text separately, before
// that is quoted or cut short.
type renderer struct {
	strings.Builder
	run   *Run
	mask  func(string) string
	marks Marks

	hasText bool // it has written a string or a key
}

// value writes a variable or the value of a key. Private says that it is part of one with a secret's name.
func (s *renderer) value(v any, name string, private bool) {
	switch v := v.(type) {
	case nil:
		s.WriteString("null")
		return
	case bool:
		s.WriteString(strconv.FormatBool(v))
		return
	case jinja.Undefined:
		s.WriteString("(undefined)")
		return
	}
	private = private || s.run.suggestsSecret(name)
	switch v := v.(type) {
	case *jinja.Dict:
		keys, _ := v.Keys()
		s.pairs(keys, private, func(i int) any { item, _ := v.Get(keys[i]); return item })
	case *mapping:
		keys := make([]any, len(v.pairs))
		for i, e := range v.pairs {
			keys[i] = e.Key
		}
		s.pairs(keys, private, v.atHand)
	case int64, float64, jinja.BigInt:
		text, _ := jinja.String(v)
		s.WriteString(s.hide(text, private))
	case jinja.Mapping:
		s.WriteString("{…}")
	default:
		s.other(v, private)
	}
}

func (s *renderer) other(v any, private bool) {
	if text, ok := asText(v); ok {
		text = s.hide(text, private)
		if text != secret.Placeholder {
			s.hasText = s.hasText || text != ""
			text = strconv.Quote(shorten(text))
		}
		s.WriteString(text)
	} else if items, ok := jinja.List(v); ok {
		s.list("[", "]", len(items), func(i int) { s.value(items[i], "", private) })
	} else {
		s.WriteString("…")
	}
}

func (s *renderer) pairs(keys []any, private bool, valueOf func(int) any) {
	s.list("{", "}", len(keys), func(i int) {
		key, _ := jinja.String(keys[i]) // keys are scalars
		s.WriteString(s.hide(key, false) + ": ")
		s.hasText = true
		s.value(valueOf(i), key, private)
	})
}

func (s *renderer) list(open, end string, n int, item func(int)) {
	s.WriteString(open)
	for i := 0; i < n && s.Len() <= 4*maxShown; i++ {
		if i > 0 {
			s.WriteString(", ")
		}
		item(i)
	}
	s.WriteString(end)
}

func (s *renderer) hide(text string, private bool) string {
	if text != "" && (private || s.run.HoldsSecret(text)) {
		return secret.Placeholder
	}
	text = s.mask(text)
	if s.marks.Has(Password) {
		text = s.run.WithoutPasswords(text)
	}
	if len(text) > 64*maxShown { // the rest is not shown
		text = text[:64*maxShown]
	}
	return redact.Text(text)
}

// atHand returns the i-th value if it has been evaluated or needs no evaluation, and otherwise [jinja.Deferred].
func (m *mapping) atHand(i int) any {
	if o := m.memo.outcomes[i]; o != nil && o.done && o.err == nil {
		return o.value
	}
	if n := m.pairs[i].Value.Typed(); n.Kind < value.List && !n.Secret {
		if v, ok := constant(n); ok {
			return v
		}
	}
	return jinja.Deferred{}
}
