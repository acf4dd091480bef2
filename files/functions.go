package files

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// pointee follows a pointer that package fmt would print as an address, as {{.P}} does.
func pointee(value any) any {
	switch value.(type) {
	case fmt.Formatter, fmt.Stringer, error:
		return value
	}
	v := reflect.ValueOf(value)
	if v.Kind() != reflect.Pointer || v.IsNil() || isComposite(v.Elem()) {
		return value
	}
	return pointee(v.Elem().Interface())
}

// isComposite reports whether package fmt follows a pointer to the value.
func isComposite(v reflect.Value) bool {
	kind := v.Kind()
	return kind == reflect.Struct || kind == reflect.Array || kind == reflect.Slice || kind == reflect.Map
}

func isStringer(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[fmt.Stringer]()) || t.Implements(reflect.TypeFor[error]())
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

// operands is like [pointees], unless the format asks for an address or a type.
func operands(format string, values []any) []any {
	if aboutPointer().MatchString(strings.ReplaceAll(format, "%%", "")) {
		return values
	}
	return pointees(values)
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
