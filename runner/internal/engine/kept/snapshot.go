package kept

import (
	"reflect"
	"unsafe"
)

// A list of flat items is one cell if it has bytes, or this many items. A larger one than maxBlock is taken for input.
const (
	minBlock = 4096
	maxBlock = 16 << 20 // bytes
)

// snapshot is the plain data that some recipes reach. Each build reads that anyway, to find its secrets.
type snapshot struct {
	*types
	values values
	maps   map[unsafe.Pointer]reflect.Value
	shared []reflect.Value // structs
}

func take(recipes []any, known *types) snapshot {
	s := snapshot{types: known, values: values{}, maps: map[unsafe.Pointer]reflect.Value{}}
	for _, r := range recipes {
		s.walk(copyOf(reflect.ValueOf(r)), "", false)
	}
	return s
}

// reaches reports whether the snapshot has a variable, or the map of an entry.
func (s *snapshot) reaches(c cell) bool {
	if c.entry {
		return s.maps[c.at].IsValid()
	}
	return s.values[c].IsValid()
}

// changed returns the values that their cells no longer have.
func (s *snapshot) changed() values {
	found := values{}
	for c, old := range s.values {
		if !c.has(old) {
			found[c] = old
		}
	}
	for _, m := range s.maps {
		for key := range m.Seq() {
			if c := entry(m, key); !s.values[c].IsValid() {
				found[c] = reflect.Value{}
			}
		}
	}
	return found
}

// walk adds an addressable value, or only what it refers to if it is a copy. Own is the package of the
// closest recipe or role around it.
func (s *snapshot) walk(v reflect.Value, own string, inPlace bool) {
	switch v.Kind() {
	case reflect.Invalid:
	case reflect.Struct:
		if inPlace && s.classOf(v.Type(), own).class == whole {
			s.values[variable(v)] = copyOf(v)
		}
		s.walkFields(v, own, inPlace)
	case reflect.Array:
		s.walkItems(v, own, inPlace)
	default:
		if inPlace && s.reaches(variable(v)) {
			return
		}
		if inPlace {
			s.values[variable(v)] = copyOf(v)
		}
		s.follow(v, own)
	}
}

func (s *snapshot) follow(v reflect.Value, own string) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.Elem().Kind() == reflect.Struct {
			s.walkFields(v.Elem(), own, true)
		} else {
			s.walk(v.Elem(), own, true)
		}
	case reflect.Interface:
		s.walk(copyOf(v.Elem()), own, false)
	case reflect.Slice:
		s.walkItems(v, own, true)
	case reflect.Map:
		if v.IsNil() || s.maps[v.UnsafePointer()].IsValid() {
			return
		}
		s.maps[v.UnsafePointer()] = copyOf(v)
		for key, value := range v.Seq2() {
			value = copyOf(value)
			s.values[entry(v, key)] = value
			s.walk(value, own, false)
		}
	}
}

func (s *snapshot) walkItems(list reflect.Value, own string, inPlace bool) {
	item := list.Type().Elem()
	isBlock := item.Kind() == reflect.Uint8 || list.Len() >= minBlock && isFlat(item)
	switch {
	case !isBlock:
		for i := range list.Len() {
			s.walk(list.Index(i), own, inPlace)
		}
	case inPlace && list.Len() > 0 && list.Len()*int(item.Size()) <= maxBlock:
		c := block(list)
		s.values[c] = c.get()
	}
}

func (s *snapshot) walkFields(v reflect.Value, own string, inPlace bool) {
	switch c := s.classOf(v.Type(), own); c.class {
	case plain:
		for i := range v.NumField() {
			s.walk(settable(v.Field(i)), c.own, inPlace)
		}
	case shared:
		s.shared = append(s.shared, v)
	}
}

func settable(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
