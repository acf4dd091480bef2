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

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// functions returns the template functions, apart from those of a [watch]. The package documentation
// lists them. The value comes last, so that it can be piped in.
func functions() template.FuncMap {
	return template.FuncMap{
		"default": orDefault,
		"indent":  indent,
		"nindent": func(width int, text string) string { return "\n" + indent(width, text) },
		"replace": func(from, to, text string) string { return strings.ReplaceAll(text, from, to) },
		"lower":   strings.ToLower,
		"upper":   strings.ToUpper,
		"trim":    strings.TrimSpace,
		"toJson":  toJSON,
		"toYaml":  toYAML,
	}
}

// pointee follows a pointer that package fmt would print as an address, as {{.P}} does.
func pointee(value any) any {
	switch value.(type) {
	case fmt.Formatter, fmt.Stringer, error:
		return value
	}
	v := reflect.ValueOf(value)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return value
	}
	switch v.Elem().Kind() {
	case reflect.Struct, reflect.Array, reflect.Slice, reflect.Map:
		return value
	}
	return pointee(v.Elem().Interface())
}

func pointees(values []any) []any {
	all := make([]any, len(values))
	for i, value := range values {
		all[i] = pointee(value)
	}
	return all
}

// aboutPointer matches a format with %p or %T.
var aboutPointer = lazyregexp.New(`%[^a-zA-Z%]*[pT]`)

func isAboutPointer(format string) bool {
	return aboutPointer().MatchString(strings.ReplaceAll(format, "%%", ""))
}

// operands is like [pointees], unless the format asks for an address or a type.
func operands(format string, values []any) []any {
	if isAboutPointer(format) {
		return values
	}
	return pointees(values)
}

func quote(value any) (string, error) {
	return formatted(strconv.Quote(fmt.Sprint(pointee(value))), []any{value})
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
	items, err := itemsOf(list)
	if err != nil {
		return "", err
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = fmt.Sprint(pointee(item))
	}
	return strings.Join(texts, separator), noSecret(list)
}

func itemsOf(list any) ([]any, error) {
	v := reflect.Indirect(reflect.ValueOf(list))
	if v.Kind() != reflect.Slice && v.Kind() != reflect.Array {
		return nil, fmt.Errorf("got %T, want a list", list)
	}
	items := make([]any, v.Len())
	for i := range items {
		items[i] = v.Index(i).Interface()
	}
	return items, nil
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
