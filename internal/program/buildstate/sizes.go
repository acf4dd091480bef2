package buildstate

import (
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
)

// The first two builds lack the tasks that need a fact or a result, and a counter looks like a random number. So
// the fields of a recipe are compared too, though they cannot show whether a task uses them.

// Sizes has the lengths of the lists and texts, and the integers, in the fields of some recipes.
type Sizes map[field]int64

type field struct {
	address uintptr
	name    string
}

// SizesOf reads the fields that a build can change for the next. It only enters the types of a recipe's own
// package, and no struct with a lock, since other goroutines may be using those.
func SizesOf(recipes []any) Sizes {
	s := sizer{Sizes{}, map[uintptr]bool{}}
	for _, r := range recipes {
		if v := reflect.ValueOf(r); reflect.Indirect(v).IsValid() {
			s.read(v, reflect.Indirect(v).Type().PkgPath())
		}
	}
	return s.sizes
}

type sizer struct {
	sizes    Sizes
	followed map[uintptr]bool
}

func (s sizer) read(v reflect.Value, pkg string) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() == reflect.Pointer && !v.IsNil() && !s.followed[v.Pointer()] {
		s.followed[v.Pointer()] = true
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || v.Type().PkgPath() != pkg || secret.HasLock(v.Type()) {
		return
	}
	for f, value := range v.Fields() {
		isList := value.Kind() == reflect.Slice || value.Kind() == reflect.String
		switch {
		case isList && value.CanAddr():
			s.sizes[field{value.UnsafeAddr(), f.Name}] = int64(value.Len())
		case value.CanInt() && value.CanAddr():
			s.sizes[field{value.UnsafeAddr(), f.Name}] = value.Int()
		case value.CanUint() && value.CanAddr():
			s.sizes[field{value.UnsafeAddr(), f.Name}] = int64(value.Uint())
		default:
			s.read(value, pkg)
		}
	}
}

// Growing returns the names of the fields that two builds have each increased by the same amount, sorted.
func Growing(before, between, after Sizes) []string {
	names := map[string]bool{}
	for f, size := range between {
		was, existed := before[f]
		if step := size - was; existed && step > 0 && after[f] == size+step {
			names[f.name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Growth is what some builds have added to each field. Unlike for [Growing], other code may run between them.
type Growth map[field]int64

// Add notes another build, and returns the sorted names of the fields that it has increased as much as an earlier one.
func (g Growth) Add(before, after Sizes) (repeated []string) {
	for f, size := range after {
		was, existed := before[f]
		step := size - was
		if !existed || step <= 0 {
			continue
		}
		if g[f] == step {
			repeated = append(repeated, f.name)
		}
		g[f] = step
	}
	slices.Sort(repeated)
	return repeated
}
