package kept

import (
	"bytes"
	"reflect"
	"unsafe"
)

// cell is a variable, or an entry of a map.
type cell struct {
	at    unsafe.Pointer // the variable, or the map
	of    reflect.Type
	entry bool
	key   any
}

func variable(v reflect.Value) cell { return cell{at: v.Addr().UnsafePointer(), of: v.Type()} }

func entry(m, key reflect.Value) cell {
	return cell{m.UnsafePointer(), m.Type(), true, key.Interface()}
}

// get returns a copy of the value, or the zero Value for an entry that is missing.
func (c cell) get() reflect.Value {
	if !c.entry {
		return copyOf(reflect.NewAt(c.of, c.at).Elem())
	}
	m, key := c.inMap()
	return copyOf(m.MapIndex(key))
}

// set takes a result of get.
func (c cell) set(v reflect.Value) {
	if !c.entry {
		reflect.NewAt(c.of, c.at).Elem().Set(v)
		return
	}
	m, key := c.inMap()
	m.SetMapIndex(key, v)
}

func (c cell) inMap() (m, key reflect.Value) {
	key = reflect.New(c.of.Key()).Elem()
	if c.key != nil {
		key.Set(reflect.ValueOf(c.key))
	}
	return reflect.NewAt(c.of, unsafe.Pointer(&c.at)).Elem(), key // a map is one pointer
}

func copyOf(v reflect.Value) reflect.Value {
	if !v.IsValid() {
		return v
	}
	made := reflect.New(v.Type()).Elem()
	made.Set(v)
	return made
}

// identical compares the memory of two copies, since Go has no == for lists, maps and functions.
func identical(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() {
		return a.IsValid() == b.IsValid()
	}
	memory := func(v reflect.Value) []byte { return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size()) }
	return bytes.Equal(memory(a), memory(b))
}

// values has earlier values of cells.
type values map[cell]reflect.Value

// add keeps the earliest value of each.
func (all values) add(more values) {
	for c, v := range more {
		if _, known := all[c]; !known {
			all[c] = v
		}
	}
}

func (all values) restore() {
	for c, v := range all {
		if !identical(v, c.get()) {
			c.set(v)
		}
	}
}
