package localfile

import "unsafe"

// Hook gives hrun the origins of an exported type that embeds it, without adding to that type's API.
//
// All hooks are equal, for == and for reflect.DeepEqual, so a value that was read equals the same literal.
// Only a string can hold a pointer that both ignore: this one is empty, and its address is that of a reading.
type Hook struct{ at string }

type reading struct {
	origins []Origin
	within  *Listing // may be nil
}

// NewHook returns a hook for the origins.
func NewHook(origins ...Origin) Hook { return hookOf(&reading{origins: origins}) }

func hookOf(r *reading) Hook { return Hook{unsafe.String((*byte)(unsafe.Pointer(r)), 0)} }

// hooked returns nil for the zero value.
func (h Hook) hooked() *reading { return (*reading)(unsafe.Pointer(unsafe.StringData(h.at))) }

func (h *Hook) setHook(to Hook) { *h = to }

// Hooked is a struct that embeds a [Hook], next to other fields.
type Hooked interface{ hooked() *reading }

// Set replaces the hook of a struct in another package.
func Set(v interface{ setHook(Hook) }, to Hook) { v.setHook(to) }

// OriginsOf returns the origins of the values, each once. A [Listing] is one of them only if all its entries
// are there, since a program that has picked some may not want a new one either.
func OriginsOf[T Hooked](values ...T) (all []Origin) {
	seen, listed, count := map[*reading]bool{nil: true}, map[Origin]bool{}, map[*Listing]int{}
	for _, v := range values {
		r := v.hooked()
		if seen[r] {
			continue
		}
		seen[r] = true
		for _, o := range r.origins {
			if !listed[o] {
				listed[o] = true
				all = append(all, o)
			}
		}
		count[r.within]++
		if r.within != nil && count[r.within] == r.within.size {
			all = append(all, r.within.Origin)
		}
	}
	return all
}
