package localfile

import "unsafe"

// Hook tells hrun where a value of an exported type was read from. The type embeds it, which adds
// nothing to its API. The zero value is that of a literal.
//
// Programs compare such values with literals, so all hooks must be equal, for == and for
// reflect.DeepEqual. Only a string holds a pointer that both ignore: this one is always empty, and has
// the address of a T. Go does not promise to keep that address, so a test checks that it does.
type Hook[T any] struct{ empty string }

// NewHook returns a hook for an origin, which may be nil.
func NewHook[T any](origin *T) Hook[T] {
	return Hook[T]{unsafe.String((*byte)(unsafe.Pointer(origin)), 0)}
}

func (h Hook[T]) hooked() *T { return (*T)(unsafe.Pointer(unsafe.StringData(h.empty))) }

// ReadOf returns where and when a value was read, or the zero value.
func ReadOf(v interface{ hooked() *Read }) Read {
	if r := v.hooked(); r != nil {
		return *r
	}
	return Read{}
}

// TreeOf returns the directory that an entry was read from, or nil.
func TreeOf(v interface{ hooked() *Tree }) *Tree { return v.hooked() }
