// Package shape infers the Go types of variables, from their values and from how tasks use them.
// A type only ever becomes more specific, or else Opaque, so repeated inference comes to an end.
package shape

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// Kind is the kind of a [Type].
type Kind int

// The kinds.
const (
	Unknown Kind = iota // nothing tells yet
	Text
	Int
	Bool
	Mode
	List
	Struct
	Opaque // no Go type fits
)

func (k Kind) String() string {
	return [...]string{"of an unknown type", "text", "a number", "a boolean", "a mode", "a list", "a mapping", "of no single type"}[k]
}

// Type is what is known about a value.
type Type struct {
	Kind Kind
	Item *Type   // of a list
	Keys []*Slot // of a struct, in the order in which they were seen

	Inferred bool // from a use, and not from a value
	Mixed    bool // text that may be a number or a boolean, so it can only be printed
	Exposed  bool // Jinja reads it
	Counted  bool // Go needs its length, even if nothing else is known about its items
	Closed   bool // a struct that has no other keys

	// Open says that a site can give it any value. The others then say how Go uses that.
	Open      bool
	Raw       bool // as it is, so that it must have this very type
	Converted bool // as the argument of a module
	Filtered  bool // with the filter bool

	octal bool   // all its values are modes
	name  string // of a struct, once it has one
	same  *Type  // that has replaced it as the item of a list
}

// Slot is a variable, or a key of a struct.
type Slot struct {
	Name string
	Type *Type

	Given  bool // it always has a value
	Needed bool // a task reads it whatever the conditions are
	Tested bool // it may well be undefined
	Asked  bool // Go may ask whether it is defined, even if it has no type
	Null   bool // its default is null
}

// Pointer reports whether the slot can be nil: null if it is Null, and otherwise undefined.
func (s *Slot) Pointer() bool { return s.Null || !s.Given && (s.Tested || !s.Needed) }

// New returns a type of a kind.
func New(k Kind) *Type {
	if k == List {
		return ListOf(&Type{})
	}
	return &Type{Kind: k}
}

// ListOf returns the type of a list.
func ListOf(item *Type) *Type { return &Type{Kind: List, Item: item} }

// Key returns a key of a struct, and adds it if it is new.
func (t *Type) Key(name string) *Slot {
	i := slices.IndexFunc(t.Keys, func(s *Slot) bool { return s.Name == name })
	if i < 0 {
		i, t.Keys = len(t.Keys), append(t.Keys, &Slot{Name: name, Type: &Type{Open: t.Open}})
	}
	return t.Keys[i]
}

// Want reports whether the type is of a kind, which it becomes if it is unknown. A type that only
// its uses tell is Opaque if they disagree.
func (t *Type) Want(k Kind) bool {
	switch {
	case t.Kind == k:
	case t.Kind == Unknown:
		t.Kind, t.Item, t.Inferred = k, New(k).Item, true
	case k == Mode && t.octal && t.Kind != Opaque:
		t.Kind = Mode
	case t.Inferred || t.Kind == Mode:
		t.Kind = Opaque
	}
	return t.Kind == k
}

// Unify reports whether two types are the same in Go, after each has learned from the other.
func Unify(a, b *Type) bool {
	if a.Kind == Unknown {
		a, b = b, a
	}
	switch {
	case a.Mixed || b.Mixed:
		return false
	case a == b:
		return a.Kind != Unknown && a.Kind != Opaque
	case a.holds(b) || b.holds(a): // a list of itself
		return false
	case a.Kind == Unknown || a.Kind == Opaque || a.Kind == Struct || !b.Want(a.Kind):
		return false
	}
	return a.Kind != List || Unify(a.Item, b.Item)
}

// Join is like [Unify] for two lists that are concatenated. If their items are mappings, or not
// known yet, they get one type, which learns from the values and the uses of both.
func Join(a, b *Type) bool {
	if a.Kind != List && b.Kind != List || !a.Want(List) || !b.Want(List) {
		return false
	}
	for _, list := range []*Type{a, b} {
		for list.Item.same != nil {
			list.Item = list.Item.same
		}
	}
	open := func(t *Type) bool { return t.Kind == Unknown || t.Kind == Struct && !t.Closed }
	if x, y := a.Item, b.Item; x != y && open(x) && open(y) && !x.holds(y) && !y.holds(x) {
		if x.Kind == Unknown {
			x, y = y, x
		}
		x.Exposed, y.same = x.Exposed || y.Exposed, x
		a.Item, b.Item = x, x
		for _, key := range x.Keys { // the other list's items may lack it
			key.Tested = key.Tested || y.Kind == Struct && !slices.ContainsFunc(y.Keys, func(s *Slot) bool { return s.Name == key.Name })
		}
	}
	return a.Item == b.Item && a.Item.Kind != Opaque || Unify(a, b)
}

func (t *Type) holds(inner *Type) (found bool) {
	t.Walk(func(t *Type) { found = found || t == inner })
	return found
}

// Add makes room for a value as it is written. A template that is a single expression tells nothing.
func (t *Type) Add(n value.Node) {
	k, first := kindOf(n), t.Kind == Unknown
	_, octal := ModeOf(n)
	switch {
	case k == Unknown || t.Kind == Mode && octal:
		return
	case n.Kind == value.Number && k == Opaque && (first || t.Kind <= Bool), !first && t.Kind != k && t.Kind <= Bool && k <= Bool:
		t.Kind, t.Mixed, t.octal = Text, true, false
		return
	case first:
		t.Kind, t.Item = k, New(k).Item
	case t.Kind != k:
		t.Kind = Opaque
		return
	}
	t.octal, t.Inferred = octal && (first || t.octal), false
	for _, item := range n.Items {
		if item.Kind == value.Null {
			t.Item.Kind = Opaque
		}
		t.Item.Add(item)
	}
	for _, s := range t.Keys {
		if _, has := n.Get(s.Name); !has {
			s.Tested = true
		}
	}
	for _, e := range n.Pairs {
		known := len(t.Keys)
		s := t.Key(e.Key)
		s.Type.Add(e.Value)
		if e.Value.Kind == value.Null {
			s.Type.Kind = Opaque
		}
		s.Tested = s.Tested || !first && len(t.Keys) > known
	}
}

func kindOf(n value.Node) Kind {
	switch n.Kind {
	case value.Null:
		return Unknown
	case value.Boolean:
		return Bool
	case value.List:
		return List
	case value.Number:
		if _, ok := IntOf(n); ok {
			return Int
		}
	case value.Mapping:
		if !slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return !IsKey(e.Key) || e.KeyKind == value.Boolean }) {
			return Struct
		}
	case value.Text:
		text := strings.TrimSpace(n.Text)
		if n.IsTemplate() && (strings.ContainsAny(text[:1], "{[") && strings.ContainsAny(text[len(text)-1:], "}]")) && !isJoined(text) {
			return Unknown
		}
		if n.Form == value.AsWritten {
			return Text
		}
	}
	return Opaque
}

// isJoined reports whether a template has text between two expressions.
func isJoined(text string) bool {
	return strings.HasPrefix(text, "{{") && strings.Count(text, "{{") > 1 && !strings.Contains(text, "{%")
}

// IsKey reports whether a key can be a field of a struct.
func IsKey(name string) bool {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_"
	return name != "" && strings.Contains(letters, name[:1]) && strings.Trim(name, letters+"0123456789-") == ""
}

// IntOf returns the value of a whole number.
func IntOf(n value.Node) (int, bool) {
	if n.Kind != value.Number {
		return 0, false
	}
	v, _ := n.Python()
	i, ok := v.(int64)
	return int(i), ok
}

// ModeOf returns the mode that a value spells in octal, unless that is 0.
func ModeOf(n value.Node) (fs.FileMode, bool) {
	if n.Kind != value.Text && (n.Kind != value.Number || !strings.HasPrefix(n.Text, "0")) || len(n.Text) < 3 {
		return 0, false
	}
	bits, err := strconv.ParseUint(strings.TrimPrefix(n.Text, "0o"), 8, 12)
	return fs.FileMode(bits), err == nil && bits != 0
}

// Concrete reports whether the type can be declared.
func (t *Type) Concrete() bool {
	return t.Kind != Unknown && t.Kind != Opaque && (t.Kind != List || t.Counted || t.Item.Concrete())
}

// IsMap reports whether the type is a mapping of which Go only needs the length.
func (t *Type) IsMap() bool { return t.Kind == Struct && t.Counted && len(t.Keys) == 0 }

// Walk calls visit for the type and all within it.
func (t *Type) Walk(visit func(*Type)) {
	visit(t)
	if t.Kind == List {
		t.Item.Walk(visit)
	}
	for _, s := range t.Keys {
		s.Type.Walk(visit)
	}
}

// Expose notes that Jinja reads the value.
func (t *Type) Expose() { t.Walk(func(t *Type) { t.Exposed = true }) }

// MarkOpen notes that a site can give the value.
func (t *Type) MarkOpen() { t.Walk(func(t *Type) { t.Open = true }) }

// Widen makes text of a site's numbers and booleans that no use needs as such, since a site may
// as well write "1m" or "*/15" there.
func (t *Type) Widen() {
	t.Walk(func(t *Type) {
		isNeeded := t.Raw || t.Converted || t.Filtered
		if t.Open && !isNeeded && (t.Kind == Int || t.Kind == Bool) {
			t.Kind, t.Mixed = Text, true
		}
	})
}

// HandOver notes that Jinja computes with a copy of the Go value, and not with the variable. Only a
// struct remembers what the site has written, as far as Go has not converted that.
func (t *Type) HandOver() {
	switch {
	case t.Kind == Struct && t.Closed:
		for _, key := range t.Keys {
			key.Type.HandOver()
		}
	case t.Kind == Struct:
		t.Walk(func(t *Type) {
			t.Raw = t.Raw || t.Kind == List
			t.Converted = t.Converted || t.Kind == Bool
		})
	case t.Open && t.Kind != Unknown:
		t.Kind = Opaque
	}
}

// Options returns those of the tag hrun that say which values a field of the type accepts.
func (t *Type) Options() []string {
	switch {
	case !t.Open || t.Kind == Struct:
		return nil
	case t.Kind == List && t.Converted && !t.Raw && !t.Item.Raw:
		return []string{"split"}
	case t.Kind == List:
		return t.Item.Options()
	case t.Raw:
		return []string{"strict"}
	case t.Filtered && !t.Converted:
		return []string{"bool"}
	}
	return nil
}

// State returns all that is known about a slot, to tell whether anything was learned.
func (s *Slot) State() string {
	out := fmt.Sprint(s.Name, s.Needed, s.Tested, s.Null)
	s.Type.Walk(func(t *Type) {
		out += fmt.Sprint(int(t.Kind), t.Exposed, t.Mixed, t.Counted, t.Open, t.Raw, t.Converted, t.Filtered)
		for _, k := range t.Keys {
			out += fmt.Sprint(k.Name, k.Needed, k.Tested)
		}
	})
	return out
}
