package jinja

import (
	"slices"
	"strings"
)

// emit outputs the value of an expression.
func (e *evaluation) emit(v any) {
	e.env.Budget.output(e.env.Budget.measure(v) - valueBytes)
	if isBlank(v) {
		v = ""
	}
	e.out = append(e.out, exporter{legacy: e.env.Legacy, keepDeferred: true}.value(v))
}

// capture returns the value of what f outputs.
func (e *evaluation) capture(f func()) any {
	start, muted, spent := len(e.out), e.muted, e.env.Budget.spent
	e.muted = false
	f()
	v := e.combine(e.out[start:], !e.isFile)
	e.out, e.muted = e.out[:start], muted
	e.env.Budget.spent = spent // the value counts again if it is output
	e.notePrinted(v)
	return e.made(v)
}

// result returns the value of the whole template.
func (e *evaluation) result() any {
	v := e.combine(e.out, true)
	if text, ok := plain(v).(string); ok {
		if whole := e.main.withNewlines(text); whole != text {
			return whole
		}
	}
	return v
}

// content returns the text of the whole template. Current Ansible only restores the newlines at
// the end of a template whose value is text.
func (e *evaluation) content() any {
	if e.env.Legacy {
		return e.main.withNewlines(e.text(e.out))
	}
	v := e.result()
	if is[Omit](v) {
		panic(failf("the whole template is omit"))
	}
	return e.text([]any{v})
}

// combine turns output into a value. Older releases of Ansible parse the text of a variable.
func (e *evaluation) combine(parts []any, parse bool) any {
	if e.env.Legacy && parse {
		return e.combineLegacy(parts)
	}
	if !e.env.Legacy {
		switch first := slices.IndexFunc(parts, isSomething); {
		case first < 0:
			return nil
		case !slices.ContainsFunc(parts[first+1:], isSomething):
			return parts[first]
		}
	}
	return e.text(parts)
}

func isSomething(v any) bool { return v != nil }

func (e *evaluation) combineLegacy(parts []any) any {
	if len(parts) == 0 && e.env.Native {
		return nil
	}
	if len(parts) == 1 {
		switch only := parts[0].(type) {
		case Text, Omit, []any, Mapping:
			return only
		case nil, float64, Tuple:
			if e.env.Native {
				return only
			}
		}
	}
	text := e.text(parts)
	if e.env.Native || strings.HasPrefix(text, "[") || strings.HasPrefix(text, "{") || text == "True" || text == "False" {
		return literalOrText(text, !e.env.Native)
	}
	return text
}

// text joins output.
func (e *evaluation) text(parts []any) string {
	length := 0
	for _, part := range parts {
		text, _ := part.(string)
		length += max(len(text), 8)
	}
	var out strings.Builder
	out.Grow(length)
	for _, part := range parts {
		switch text, ok := part.(string); {
		case ok:
			out.WriteString(text)
		case e.env.Legacy && (part != nil || e.env.Native):
			out.WriteString(str(part))
		case part != nil && !is[Omit](part):
			out.WriteString(str(withoutOmit(part)))
		}
	}
	return out.String()
}

// withoutOmit drops the items and keys that are omitted, as current Ansible does before it
// prints a collection.
func withoutOmit(v any) any {
	switch v := v.(type) {
	case []any:
		return mapped(slices.DeleteFunc(slices.Clone(forced(v)), is[Omit]), withoutOmit)
	case *Dict:
		d := &Dict{}
		for key, value := range v.All {
			if !is[Omit](value) {
				d.set(key, withoutOmit(value))
			}
		}
		return d
	}
	return v
}

// exporter turns a value into one that may leave the package, and that later writes of the
// template do not change. The value must have been measured.
type exporter struct {
	legacy        bool // keep tuples
	keepUndefined bool
	keepDeferred  bool
}

func (x exporter) value(v any) any {
	if all, ok := v.(view); ok {
		v = []any(all)
	}
	v, _ = x.convert(v)
	return v
}

func (x exporter) convert(v any) (_ any, changed bool) {
	switch t := v.(type) {
	case nil, string, int64, BigInt, bool, float64, Text, Omit:
	case Deferred:
		if !x.keepDeferred {
			return x.value(known(t)), true
		}
	case []any:
		if all, changed := x.each(t); changed {
			return all, true
		}
	case *list:
		all, _ := x.each(slices.Clone(t.items))
		return all, true
	case Tuple:
		all, changed := x.each(t)
		if x.legacy {
			return Tuple(all), changed
		}
		return all, true
	case *Dict:
		if values, changed := x.each(t.values); changed {
			return t.withValues(values), true
		}
	case *table:
		if !modified(t) {
			return x.value(t.base), true
		}
		return x.value(&t.clone().entries), true
	case Mapping:
	case view:
		check(errView)
	case Undefined:
		if x.keepUndefined {
			return Undefined{Reason: t.Reason}, true
		}
		defined(t)
	default:
		return str(v), true // fails unless it has a text, as a date does
	}
	return v, false
}

func (x exporter) each(all []any) (_ []any, changed bool) {
	for i, item := range all {
		if v, differs := x.convert(item); differs {
			if !changed {
				all, changed = slices.Clone(all), true
			}
			all[i] = v
		}
	}
	return all, changed
}
