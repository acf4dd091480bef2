// Package definition puts a task into words, for the digests of a saved plan.
package definition

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Texts says what a step does with its task, which may be nil. Login passwords do not count as
// secrets: one run may need them, and the next one not.
func Texts(s *program.Step, task tasks.Task) (texts []string) {
	if work := workOf(s, task); !hasSecrets(work) {
		texts = append(texts, definition(work, false))
	}
	if s.User != "" {
		texts = append(texts, "as "+s.User)
	}
	return texts
}

// Lasting is like [Texts], without the fields that follow the clock, which have the tag `digest:"-"`.
// The text is not whole if the task has secrets.
func Lasting(s *program.Step, task tasks.Task) (text string, whole bool) {
	work := workOf(s, task)
	whole = !hasSecrets(work)
	if whole {
		text = definition(work, true)
	}
	return text + " as " + s.User, whole
}

// BesidesSecrets returns what [Texts] and [Lasting] leave out for a task with secrets, and "" for any other.
// A field may be derived from a secret, so only a keyed digest of the text may be stored.
func BesidesSecrets(s *program.Step, task tasks.Task) string {
	work := workOf(s, task)
	if !hasSecrets(work) {
		return ""
	}
	d := definer{seen: map[uintptr]bool{}, lasting: true, secrets: work.(tasks.Secretive).Secrets()}
	d.value(reflect.ValueOf(&work).Elem())
	return d.String()
}

func workOf(s *program.Step, task tasks.Task) any {
	if s.Marker != nil {
		return s.Marker.Action
	}
	return task
}

func hasSecrets(work any) bool {
	holder, ok := work.(tasks.Secretive)
	return ok && slices.ContainsFunc(holder.Secrets(), func(secret sh.Secret) bool { return !secret.IsZero() })
}

// definition returns the fields of a task or an action as text: equal tasks have equal
// definitions. Secrets are left out, and so are fields with the tag `definition:"-"`.
//
// Unlike the scripts that a task makes of its fields, the definition is the
// same in the next release of hrun: fields that are not set are left out, so
// that new ones change nothing.
func definition(work any, lasting bool) string {
	d := definer{seen: map[uintptr]bool{}, lasting: lasting}
	d.value(reflect.ValueOf(&work).Elem())
	return d.String()
}

// definer writes values. It calls no methods, since those of values in
// unexported fields cannot be called.
type definer struct {
	strings.Builder
	seen    map[uintptr]bool // pointers that were followed: a value may hold itself
	lasting bool             // see [Lasting]
	secrets []sh.Secret      // are also left out of strings
}

// shortestPart is the length from which a secret does not occur in other text by chance.
const shortestPart = 4

func (d *definer) withoutSecrets(text string) string {
	for _, s := range d.secrets {
		if plain := s.Reveal(); len(plain) >= shortestPart || plain != "" && plain == text {
			for _, form := range quotedForms(plain) {
				text = strings.ReplaceAll(text, form, sh.Masked)
			}
		}
	}
	return text
}

// quotedForms returns a text as a script may have it, longest first: within double quotes, single ones, both or none.
func quotedForms(plain string) []string {
	inDouble := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
	inSingle := strings.NewReplacer(`'`, `'\''`).Replace
	return slices.Compact([]string{inSingle(inDouble(plain)), inDouble(plain), inSingle(plain), plain})
}

func (d *definer) value(v reflect.Value) {
	if v.Type() == reflect.TypeFor[sh.Secret]() {
		return
	}
	switch v.Kind() {
	case reflect.Interface:
		if inner, ok := replacement(v.Elem()); ok {
			d.value(inner)
		} else if !v.IsNil() {
			d.WriteString(storedName(v.Elem().Type()) + " ")
			d.value(v.Elem())
		}
	case reflect.Pointer:
		if !v.IsNil() && !d.seen[v.Pointer()] {
			d.seen[v.Pointer()] = true
			d.value(v.Elem())
		}
	case reflect.Struct:
		if secret.HasLock(v.Type()) {
			return
		}
		d.WriteString("{")
		for field, f := range v.Fields() {
			if !secret.HasLock(f.Type()) && isSet(field, f) && !(d.lasting && field.Tag.Get("digest") == "-") {
				d.WriteString(field.Name + ":")
				d.value(f)
				d.WriteString(" ")
			}
		}
		d.WriteString("}")
	case reflect.Slice, reflect.Array:
		d.WriteString("[")
		for i := range v.Len() {
			d.value(v.Index(i))
			d.WriteString(" ")
		}
		d.WriteString("]")
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		d.WriteString("[")
		for _, key := range keys {
			d.value(key)
			d.WriteString(":")
			d.value(v.MapIndex(key))
			d.WriteString(" ")
		}
		d.WriteString("]")
	case reflect.String:
		d.WriteString(stable.Quote(d.withoutSecrets(v.String())))
	case reflect.Func, reflect.Chan, reflect.UnsafePointer: // not data
	default:
		_, _ = fmt.Fprintf(d, "%v", v) // a builder takes everything
	}
}

// replacement returns the field with the tag `definition:"instead"`, which stands for its whole struct.
func replacement(v reflect.Value) (reflect.Value, bool) {
	if v.Kind() == reflect.Struct {
		for field, f := range v.Fields() {
			if field.Tag.Get("definition") == "instead" {
				return f, true
			}
		}
	}
	return reflect.Value{}, false
}

// isSet reports whether a field counts and is not zero. A struct stays unset as long as only
// fields that do not count are set in it.
func isSet(field reflect.StructField, v reflect.Value) bool {
	if field.Tag.Get("definition") == "-" {
		return false
	}
	if v.Kind() != reflect.Struct {
		return !v.IsZero()
	}
	for inner, f := range v.Fields() {
		if isSet(inner, f) {
			return true
		}
	}
	return false
}

// storedName returns the name that a type has in plans. Go 1.27 has made json.RawMessage an alias.
func storedName(t reflect.Type) string {
	if t == reflect.TypeFor[json.RawMessage]() {
		return "RawMessage"
	}
	return t.Name()
}
