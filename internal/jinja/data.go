package jinja

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/hrun-dev/hrun/internal/pycompat/pyyaml"
)

// dataFilters read and write JSON and YAML.
func dataFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"to_json": func(v any, c *call) any { return toJSON(v, c.keyword("indent", nil), c.keyword("sort_keys", false), c) },
		"to_nice_json": func(v any, c *call) any {
			return toJSON(v, c.optional("indent", int64(4)), c.optional("sort_keys", true), c)
		},
		"tojson": func(v any, c *call) any {
			text := string(toJSON(v, c.optional("indent", nil), true, c))
			return strings.NewReplacer("<", `\u003c`, ">", `\u003e`, "&", `\u0026`, "'", `\u0027`).Replace(text)
		},
		"from_json": onText(fromJSON),
		"to_yaml": func(v any, c *call) any {
			c.rest() // here, the indent is only taken by name
			return toYAML(v, c.number("indent", 2), c.keyword("default_flow_style", nil), c)
		},
		"to_nice_yaml": func(v any, c *call) any {
			return toYAML(v, c.number("indent", 4), c.keyword("default_flow_style", false), c)
		},
		"from_yaml": fromYAML, "from_yaml_all": fromYAMLAll,
		"pprint": func(v any, c *call) any {
			if !c.isCurrent() && isCollection(v) {
				panic(lackf("lists and mappings are only supported with the values of Ansible 2.19; use to_nice_json"))
			}
			return repr(v)
		},
	}
}

// toJSON is Python's json.dumps. A nil indent gives one line.
func toJSON(v, indent, sortKeys any, c *call) Text {
	w := jsonWriter{comma: ", ", colon: ": ", sortKeys: truth(sortKeys), ascii: truth(c.keyword("ensure_ascii", true))}
	if !truth(c.keyword("vault_to_text", true)) && c.env.Legacy { // current Ansible ignores it
		w.vaulted = c.env.Vaulted
	}
	for _, name := range []string{"preprocess_unsafe", "check_circular", "skipkeys"} {
		c.keyword(name, nil) // no value here is of the kinds that these are about
	}
	w.finiteOnly, w.margins = !truth(c.keyword("allow_nan", true)), new(int64)
	margin := ""
	if indent != nil {
		w.comma, w.indent, margin = ",", marginOf(indent), "\n"
	}
	if separators := c.keyword("separators", nil); separators != nil {
		if len(items(separators)) != 2 {
			panic(failf("expected two separators"))
		}
		w.comma, w.colon = as[string](items(separators)[0]), as[string](items(separators)[1])
	}
	return Text(w.value(v, margin))
}

type jsonWriter struct {
	indent, comma, colon        string
	sortKeys, ascii, finiteOnly bool
	margins                     *int64   // bytes of all indentation so far; may be nil if there is none
	vaulted                     *Vaulted // the strings to write encrypted; may be nil
}

// value encodes v. margin starts each of its lines, and is empty if there is only one.
func (w jsonWriter) value(v any, margin string) string {
	reserve(int64(len(margin)+len(w.indent)), 1<<10)
	inner := margin + w.indent
	enclose := func(left string, parts []string, right string) string {
		if len(parts) == 0 {
			return left + right
		}
		if w.margins != nil {
			*w.margins += int64(len(parts)) * int64(len(w.comma)+len(w.colon)+len(inner))
			reserve(*w.margins, 1)
		}
		return left + inner + join(w.comma+inner, parts) + margin + right
	}
	switch v := defined(known(v)).(type) {
	case nil:
		return "null"
	case string:
		if text := w.vaulted.Ciphertext(v); text != "" {
			return w.value(DictOf("__ansible_vault", strings.Clone(text)), margin)
		}
		return w.quote(v)
	case datetime:
		return w.quote(v.iso("T", "auto"))
	case bool, int64, BigInt:
		return strings.ToLower(repr(v))
	case float64:
		if isFinite(v) {
			return repr(v)
		}
		if w.finiteOnly {
			panic(failf("a number is not finite, and allow_nan is false"))
		}
		return strings.NewReplacer("inf", "Infinity", "nan", "NaN").Replace(repr(v))
	case []any, Tuple, view:
		return enclose("[", mapped(items(v), func(item any) string { return w.value(item, inner) }), "]")
	case Mapping:
		keys := keysOf(v)
		if w.sortKeys {
			keys = sorted(keys, false, plain)
		}
		return enclose("{", mapped(keys, func(key any) string {
			name := w.value(key, "")
			if !is[string](key) {
				name = w.quote(name)
			}
			return name + w.colon + w.value(get(v, key), inner)
		}), "}")
	}
	panic(failf("%s cannot be written as JSON", describe(v)))
}

func (w jsonWriter) quote(s string) string {
	var out strings.Builder
	for _, c := range s {
		if i := strings.IndexRune("\"\\\b\f\n\r\t", c); i >= 0 {
			out.WriteString(`\` + `"\bfnrt`[i:i+1])
		} else if c < ' ' || c > '~' && w.ascii {
			for _, unit := range utf16.AppendRune(nil, c) {
				fmt.Fprintf(&out, `\u%04x`, unit)
			}
		} else {
			out.WriteRune(c)
		}
	}
	return `"` + out.String() + `"`
}

// fromJSON is Python's json.loads, which keeps the order of keys.
func fromJSON(text string) any {
	if !json.Valid([]byte(text)) {
		panic(failf("the text is not JSON"))
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	return readJSON(d)
}

func readJSON(d *json.Decoder) any {
	token, err := d.Token()
	check(err)
	switch t := token.(type) {
	case json.Number:
		if strings.ContainsAny(t.String(), ".eE") {
			return parseFloat(t.String())
		}
		return anyInteger(t.String(), 10)
	case json.Delim:
		var all []any
		for d.More() {
			all = append(all, readJSON(d))
		}
		_, err := d.Token()
		check(err)
		if t == '{' {
			return DictOf(all...)
		}
		return all
	}
	return token
}

func toYAML(v any, indent int64, flow any, c *call) Text {
	c.rest() // Ansible ignores them
	o := pyyaml.Options{
		Canonical: c.flag("canonical"), Indent: int(indent), Style: c.text("default_style", ""), LineBreak: c.text("line_break", ""),
		ASCII: !truth(c.keyword("allow_unicode", true)), ExplicitStart: c.flag("explicit_start"), ExplicitEnd: c.flag("explicit_end"),
	}
	if width := c.keyword("width", nil); width != nil {
		o.Width = int(min(float(width), 1<<30))
	}
	if flow != nil {
		o.Flow = new(truth(flow))
	}
	if !slices.Contains([]string{"", "'", `"`, "|", ">"}, o.Style) {
		panic(failf(`the default_style must be ', ", | or >`))
	}
	w := yamlWriter{vaulted: c.env.Vaulted}
	switch c.text("vault_behavior", "keep_encrypted") {
	case "keep_encrypted":
	case "decrypt":
		w.vaulted = nil
	default:
		panic(failf("the vault_behavior must be keep_encrypted or decrypt"))
	}
	w.sortKeys = truth(c.keyword("sort_keys", true))
	return Text(pyyaml.Dump(w.value(v), o))
}

type yamlWriter struct {
	sortKeys bool
	vaulted  *Vaulted // nil if all is written in clear
}

func (w yamlWriter) value(v any) any {
	switch v := defined(known(v)).(type) {
	case nil, bool, int64, float64:
		return v
	case string:
		if text := w.vaulted.Ciphertext(v); text != "" {
			return pyyaml.Vault(text)
		}
		return v
	case BigInt:
		return pyyaml.Digits(repr(v))
	case datetime:
		return pyyaml.Timestamp(str(v))
	case []any, Tuple, view:
		return mapped(items(v), w.value)
	case Mapping:
		keys := keysOf(v)
		if w.sortKeys {
			_ = try(func() { keys = sorted(keys, false, plain) }) // keys of several types keep their order
		}
		return pyyaml.Map(mapped(keys, func(key any) pyyaml.Pair {
			if text, _ := ciphertextAt(v, key); text != "" && w.vaulted != nil { // this needs no password
				return pyyaml.Pair{Key: w.value(key), Value: pyyaml.Vault(text)}
			}
			return pyyaml.Pair{Key: w.value(key), Value: w.value(get(v, key))}
		}))
	}
	panic(failf("%s cannot be written as YAML", describe(v)))
}

func fromYAML(v any, c *call) any {
	if !is[string](defined(v)) {
		return v
	}
	switch documents := fromYAMLAll(v, c).([]any); len(documents) {
	case 0:
		return nil
	case 1:
		return documents[0]
	}
	panic(failf("the text has several documents; use from_yaml_all"))
}

func fromYAMLAll(v any, _ *call) any {
	switch v := defined(v).(type) {
	case nil:
		return []any{}
	case string:
		return mapped(must(pyyaml.Load(v)), valueOfYAML)
	}
	return v
}

func valueOfYAML(v any) any {
	switch v := v.(type) {
	case []any:
		return mapped(v, valueOfYAML)
	case pyyaml.Digits:
		return anyInteger(string(v), 0)
	case pyyaml.Map:
		d := &Dict{}
		for _, p := range v {
			d.set(valueOfYAML(p.Key), valueOfYAML(p.Value))
		}
		return d
	}
	return v
}
