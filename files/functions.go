package files

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v4"
)

// functions returns the template functions, which the package documentation lists. The
// value comes last, so that it can be piped in.
func functions() template.FuncMap {
	return template.FuncMap{
		"default": orDefault,
		"indent":  indent,
		"nindent": func(width int, text string) string { return "\n" + indent(width, text) },
		"join":    join,
		"quote":   func(value any) (string, error) { return formatted(strconv.Quote(fmt.Sprint(value)), []any{value}) },
		"replace": func(from, to, text string) string { return strings.ReplaceAll(text, from, to) },
		"lower":   strings.ToLower,
		"upper":   strings.ToUpper,
		"trim":    strings.TrimSpace,
		"toJson":  toJSON,
		"toYaml":  toYAML,
	}
}

// orDefault treats a pointer as an optional value, so that false and 0 can be set.
func orDefault(fallback, value any) any {
	v := reflect.ValueOf(value)
	if set, _ := template.IsTrue(value); !set || v.IsZero() {
		return fallback
	}
	if v.Kind() == reflect.Pointer && v.Elem().Kind() != reflect.Struct {
		return v.Elem().Interface()
	}
	return value
}

func indent(width int, text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if line != "\n" {
			b.WriteString(strings.Repeat(" ", width))
		}
		b.WriteString(line)
	}
	return b.String()
}

func join(separator string, list any) (string, error) {
	v := reflect.ValueOf(list)
	if v.Kind() != reflect.Slice && v.Kind() != reflect.Array {
		return "", fmt.Errorf("got %T, want a list", list)
	}
	items := make([]string, v.Len())
	for i := range items {
		items[i] = fmt.Sprint(v.Index(i))
	}
	return strings.Join(items, separator), noSecret(list)
}

func toJSON(value any) (string, error) {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return "", err
	}
	return strings.TrimSuffix(b.String(), "\n"), noSecret(value)
}

func toYAML(value any) (string, error) {
	var b strings.Builder
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := errors.Join(e.Encode(value), e.Close()); err != nil {
		return "", err
	}
	return strings.TrimSuffix(b.String(), "\n"), noSecret(value)
}
