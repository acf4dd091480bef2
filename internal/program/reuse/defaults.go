package reuse

import (
	"context"
	"reflect"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// Decoding leaves a field as it is if the host lacks its variable. So if hosts decode into the same one, as that of a
// role with a pointer receiver, the value of one host becomes the default of the next.

// Decodings has the last one of each line of a build. The zero value has none. It is safe for concurrent use.
type Decodings struct {
	mu   sync.Mutex
	last map[Site][]decoded
}

// DecodingsOf returns those of a build.
func DecodingsOf(ctx context.Context) *Decodings {
	return program.PerBuild(ctx, struct{}{}, func() *Decodings { return &Decodings{} })
}

// Site is a line that decodes a variable, or the fields of a type.
type Site struct {
	Caller program.Caller
	Name   string
}

// Field is a settable value that a variable may set.
type Field struct {
	Name  string
	Value reflect.Value
}

// decoded is a field that a host's variable has changed.
type decoded struct {
	Inherited
	host  string
	field reflect.Value
}

// Inherited is a field that still has the value of another host.
type Inherited struct {
	Index   int           // among the fields
	Value   reflect.Value // a copy
	Default reflect.Value // the value before that
}

// InheritedWarning is for an inherited field that the host does not set itself.
func InheritedWarning(at program.Caller, name string) string {
	return warning.OverwrittenField.Labelf("%s: a host that does not set %s gets the value of an earlier host, since both decode it into the same place; "+
		"use a local variable, or give the method a value receiver", at.Short(), name)
}

// Begin precedes the decoding of a host's variables, and end follows it.
func (d *Decodings) Begin(at Site, host string, fields []Field) (inherited []Inherited, end func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	earlier := slices.DeleteFunc(slices.Clone(d.last[at]), func(e decoded) bool { return !e.isStillIn(fields) })
	for _, e := range earlier {
		if e.host != host {
			inherited = append(inherited, e.Inherited)
		}
	}
	before := make([]reflect.Value, len(fields))
	for i, f := range fields {
		before[i] = copyOf(f.Value)
	}
	return inherited, func() { d.end(at, host, fields, before, earlier) }
}

func (d *Decodings) end(at Site, host string, fields []Field, before []reflect.Value, earlier []decoded) {
	var all []decoded
	for i, f := range fields {
		isChanged := !equal(f.Value, before[i])
		e := slices.IndexFunc(earlier, func(e decoded) bool { return e.Index == i })
		switch {
		case isChanged && e >= 0:
			all = append(all, decoded{Inherited{i, copyOf(f.Value), earlier[e].Default}, host, f.Value})
		case isChanged:
			all = append(all, decoded{Inherited{i, copyOf(f.Value), before[i]}, host, f.Value})
		case e >= 0:
			all = append(all, earlier[e])
		}
	}
	all = slices.DeleteFunc(all, func(e decoded) bool { return equal(e.Value, e.Default) })
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.last == nil {
		d.last = map[Site][]decoded{}
	}
	d.last[at] = all
}

// isStillIn reports whether the same field is decoded again, and the role has not reset it.
func (e decoded) isStillIn(fields []Field) bool {
	if e.Index >= len(fields) {
		return false
	}
	v := fields[e.Index].Value
	return v.Addr().Interface() == e.field.Addr().Interface() && equal(v, e.Value)
}

func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// equal does not read a map or a pointer that is the same.
func equal(a, b reflect.Value) bool { return reflect.DeepEqual(a.Interface(), b.Interface()) }
