package kept

import (
	"bytes"
	"reflect"
	"unsafe"
)

// cell is a variable, the items of a list, or an entry of a map.
type cell struct {
	at    unsafe.Pointer // the variable, the first item, or the map
	of    reflect.Type   // of that
	items int
	entry bool
	key   any
}

func variable(v reflect.Value) cell { return cell{at: v.Addr().UnsafePointer(), of: v.Type()} }

func block(list reflect.Value) cell {
	c := variable(list.Index(0))
	c.items = list.Len()
	return c
}

func entry(m, key reflect.Value) cell {
	return cell{at: m.UnsafePointer(), of: m.Type(), entry: true, key: key.Interface()}
}

// get returns a copy of the value, or the zero Value for an entry that is missing.
func (c cell) get() reflect.Value {
	switch {
	case c.entry:
		m, key := c.inMap()
		return copyOf(m.MapIndex(key))
	case c.items > 0:
		return reflect.AppendSlice(reflect.Zero(reflect.SliceOf(c.of)), reflect.SliceAt(c.of, c.at, c.items))
	}
	return copyOf(reflect.NewAt(c.of, c.at).Elem())
}

// set takes a result of get.
func (c cell) set(v reflect.Value) {
	switch {
	case c.entry:
		m, key := c.inMap()
		m.SetMapIndex(key, v)
	case c.items > 0:
		reflect.Copy(reflect.SliceAt(c.of, c.at, c.items), v)
	default:
		reflect.NewAt(c.of, c.at).Elem().Set(v)
	}
}

// has takes a result of get. It compares memory, since Go has no == for lists, maps and functions.
func (c cell) has(v reflect.Value) bool {
	switch {
	case c.entry:
		now := c.get()
		return now.IsValid() == v.IsValid() && (!v.IsValid() || variable(now).has(v))
	case c.items > 0:
		return sameBytes(c.at, v.UnsafePointer(), c.of.Size()*uintptr(c.items))
	}
	return sameBytes(c.at, v.Addr().UnsafePointer(), c.of.Size())
}

func sameBytes(a, b unsafe.Pointer, size uintptr) bool {
	return bytes.Equal(unsafe.Slice((*byte)(a), size), unsafe.Slice((*byte)(b), size))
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
		if !c.has(v) {
			c.set(v)
		}
	}
}
