package kept

import (
	"reflect"
	"sync"
	"sync/atomic"
)

// sizes has the lengths and the counts in the fields of structs that other goroutines may use.
type sizes map[cell]int64

func measure(structs []reflect.Value) sizes {
	all := sizes{}
	for _, v := range structs {
		all.add(v)
	}
	return all
}

type mutex interface {
	sync.Locker
	TryLock() bool
}

// add leaves out a struct whose lock is held, since the program may hold it for the whole run.
func (all sizes) add(v reflect.Value) {
	for _, f := range v.Fields() {
		m := mutexIn(settable(f))
		if m == nil {
			continue
		}
		free := m.TryLock()
		if !free {
			return
		}
		defer m.Unlock()
	}
	for _, f := range v.Fields() {
		all[variable(f)] = sizeOf(settable(f))
	}
}

// mutexIn returns nil for any other field, and does not read that.
func mutexIn(field reflect.Value) mutex {
	switch field.Type() {
	case reflect.TypeFor[sync.Mutex](), reflect.TypeFor[sync.RWMutex]():
		return field.Addr().Interface().(mutex)
	case reflect.TypeFor[*sync.Mutex](), reflect.TypeFor[*sync.RWMutex](), reflect.TypeFor[sync.Locker]():
		m, _ := field.Interface().(mutex)
		if !field.IsNil() {
			return m
		}
	}
	return nil
}

func sizeOf(field reflect.Value) int64 {
	switch field.Kind() {
	case reflect.Slice, reflect.Map, reflect.String:
		return int64(field.Len())
	case reflect.Int: // no function of package atomic takes one
		return field.Int()
	}
	switch n := field.Addr().Interface().(type) {
	case *atomic.Int32:
		return int64(n.Load())
	case *atomic.Int64:
		return n.Load()
	}
	return 0
}

// has reports whether the earlier and the later size of some field pass a test.
func (all sizes) has(later sizes, test func(old, now int64) bool) bool {
	for c, old := range all {
		if now, known := later[c]; known && test(old, now) {
			return true
		}
	}
	return false
}
