package reuse

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Snapshot is the content of a value at one time.
type Snapshot struct {
	of      reflect.Value
	read    func(reflect.Value) content
	content content
}

// content has the values that are not zero, by their paths. The items of a list share one, since sorting it loses nothing.
type content struct {
	values map[path][]string
	unread map[string]bool // the lists that are too long
}

type path struct {
	name string
	kind kind
}

// kind says how values are compared.
type kind int

const (
	text   kind = iota // by its words, since it may grow
	item               // whole; it is in a list of strings, or is a key
	number             // whole
)

// Change is what has become of a value.
type Change int

// From the least to the most suspicious.
const (
	Kept      Change = iota // it still has all that it had
	Collected               // it has lost something, but another part has only grown, like a list beside its length
	Revised                 // it has lost a number, or a word of a text that has also grown
	Replaced                // it has lost a word, and has not grown
)

// SnapshotOf takes an addressable field of a role.
func SnapshotOf(field reflect.Value) Snapshot { return snapshotOf(field, readField) }

func snapshotOf(v reflect.Value, read func(reflect.Value) content) Snapshot {
	return Snapshot{v, read, read(v)}
}

// Texts returns the texts and numbers in a task, in no order. It follows no pointer within it, and leaves out long
// lists and most maps, so it is cheap and safe for any task.
func Texts(task any) (all []string) {
	v := reflect.ValueOf(task)
	r := newReader()
	r.unexported = v.Kind() != reflect.Pointer // see [readTarget]
	r.textMaps = true
	r.read("", reflect.Indirect(v))
	for _, values := range r.values {
		all = append(all, values...)
	}
	return all
}

// IsEmpty reports whether there was nothing to lose.
func (s Snapshot) IsEmpty() bool { return len(s.content.values) == 0 }

// Change reads the value again.
func (s Snapshot) Change() Change {
	now := s.read(s.of)
	change := Kept
	limit := Replaced
	for at, values := range s.content.values {
		if slices.Equal(values, now.values[at]) || now.skips(at) {
			continue
		}
		before, after := at.parts(values), at.parts(now.values[at])
		isLonger := len(after) > len(before)
		keepsAll := hasAll(after, before)
		switch {
		case keepsAll && isLonger:
			limit = Collected
		case keepsAll:
		case at.kind == number || isLonger:
			change = max(change, Revised)
		default:
			change = Replaced
		}
	}
	return min(change, limit)
}

func (c content) skips(at path) bool {
	for list := range c.unread {
		if strings.HasPrefix(at.name+".", list+".") {
			return true
		}
	}
	return false
}

func (at path) parts(values []string) []string {
	if at.kind != text {
		return values
	}
	return stepid.SplitWords(strings.Join(values, " "))
}

// hasAll counts repeats, as in an IP address.
func hasAll(list, wanted []string) bool {
	left := map[string]int{}
	for _, part := range list {
		left[part]++
	}
	for _, part := range wanted {
		left[part]--
		if left[part] < 0 {
			return false
		}
	}
	return true
}

func readField(v reflect.Value) content {
	r := newReader()
	r.unexported = true
	r.read("", v)
	return r.content
}

// readTarget takes a map, a slice or a pointer. It leaves out unexported fields, in which a task may keep its own state.
func readTarget(v reflect.Value) content {
	r := newReader()
	switch {
	case v.Kind() == reflect.Map:
		for key, value := range v.Seq2() {
			r.add(path{key.String(), item}, "key") // its value may be empty
			r.read(key.String(), value)
		}
	case v.Kind() == reflect.Slice:
		r.read("", v)
	case v.Elem().Kind() == reflect.Struct:
		r.read("", v.Elem())
	default:
		r.zeros = true // as for a *bool
		r.read("", v.Elem())
	}
	return r.content
}

// reader reads no maps, pointers or structs with a lock, since other goroutines may be writing to those.
type reader struct {
	content
	unexported, zeros bool // it also reads those
	textMaps          bool // and exported maps of texts, as a [Tracker] does
	depth             int
}

func newReader() reader {
	return reader{content: content{map[path][]string{}, map[string]bool{}}}
}

const (
	maxDepth = 8  // ends the reading of a list that holds itself
	maxItems = 32 // of a list of anything but strings, since each host would read all entries of a tree
)

func (r reader) read(name string, v reflect.Value) {
	if !v.IsValid() || r.depth > maxDepth {
		return
	}
	r.depth++
	switch v.Kind() {
	case reflect.Pointer, reflect.Func, reflect.Chan, reflect.UnsafePointer:
	case reflect.Map:
		r.entries(name, v)
	case reflect.Interface:
		r.read(name, v.Elem())
	case reflect.Struct:
		r.fields(name, v)
	case reflect.Slice, reflect.Array:
		r.items(name, v)
	case reflect.String:
		r.add(path{name, text}, v.String())
	default:
		r.number(path{name, number}, v)
	}
}

func (r reader) add(at path, value string) {
	if value != "" {
		r.values[at] = append(r.values[at], value)
	}
}

// number calls no String method, since that is the user's code.
func (r reader) number(at path, v reflect.Value) {
	switch {
	case v.IsZero() && !r.zeros:
	case v.CanInt():
		r.add(at, fmt.Sprint(v.Int()))
	case v.CanUint():
		r.add(at, fmt.Sprint(v.Uint()))
	case v.CanFloat():
		r.add(at, fmt.Sprint(v.Float()))
	case v.Kind() == reflect.Bool:
		r.add(at, fmt.Sprint(v.Bool()))
	}
}

func (r reader) fields(name string, v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[sh.Secret]():
		r.add(path{name, text}, held.Reveal(v))
	case !secret.HasLock(v.Type()):
		for f, field := range v.Fields() {
			if (f.IsExported() || f.Anonymous || r.unexported) && !field.IsZero() {
				r.read(name+"."+f.Name, field)
			}
		}
	}
}

func (r reader) entries(name string, v reflect.Value) {
	if !r.textMaps || !v.CanInterface() || !hasOnlyTexts(v.Type()) {
		return
	}
	for key, value := range v.Seq2() {
		r.add(path{name, item}, key.String())
		r.read(name, value)
	}
}

func (r reader) items(name string, v reflect.Value) {
	hasStrings := v.Type().Elem().Kind() == reflect.String
	if !hasStrings && v.Len() > maxItems {
		r.unread[name] = true
		return
	}
	for i := range v.Len() {
		if hasStrings {
			r.add(path{name, item}, v.Index(i).String())
		} else {
			r.read(name, v.Index(i))
		}
	}
}
