package buildstate

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
)

// The first two builds lack the tasks that need a fact or a result, and a counter looks like a random number. So
// the fields of a recipe are compared too, though they cannot show whether a task uses them.

// Sizes has the lengths of the lists and texts, and the integers, in the fields of some recipes.
type Sizes map[field]size

type field struct {
	address uintptr
	name    string
}

type size struct {
	n     int64
	value reflect.Value // the field itself
}

// SizesOf reads the fields that a build can change for the next. It only enters the types of a recipe's own
// package, and no map or struct with a lock, since other goroutines may be using those.
func SizesOf(recipes []any) Sizes {
	s := sizer{Sizes{}, map[uintptr]bool{}}
	for _, r := range recipes {
		s.read(reflect.ValueOf(r), "", wrappers)
	}
	return s.sizes
}

// wrappers is the package of the types that hold a recipe, such as the result of Bind.
const wrappers = "github.com/hrun-dev/hrun/recipes"

type sizer struct {
	sizes    Sizes
	followed map[uintptr]bool
}

// read takes the value and the name of a field, and the package of its struct. A recipe itself has no name.
func (s sizer) read(v reflect.Value, name, pkg string) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	isIndirect := v.Kind() == reflect.Pointer && !v.IsNil() && !s.followed[v.Pointer()]
	if isIndirect {
		s.followed[v.Pointer()] = true
		v = v.Elem()
	}
	switch {
	case v.Kind() == reflect.Struct:
		own := v.Type().PkgPath()
		if (own == pkg || pkg == wrappers) && !secret.HasLock(v.Type()) {
			for f, value := range v.Fields() {
				s.read(value, f.Name, own)
			}
		}
	case !v.CanAddr() || name == "":
	case isList(v):
		s.sizes[field{v.UnsafeAddr(), name}] = size{int64(v.Len()), v}
	case isIndirect: // a number may be the program's own counter of the builds
	case v.CanInt():
		s.sizes[field{v.UnsafeAddr(), name}] = size{v.Int(), v}
	case v.CanUint():
		s.sizes[field{v.UnsafeAddr(), name}] = size{int64(v.Uint()), v}
	}
}

func isList(v reflect.Value) bool { return v.Kind() == reflect.Slice || v.Kind() == reflect.String }

// Growing returns the names of the fields that two builds have each increased by the same amount, sorted.
func Growing(before, between, after Sizes) []string {
	names := map[string]bool{}
	for f, size := range between {
		was, existed := before[f]
		if step := size.n - was.n; existed && step > 0 && after[f].n == size.n+step {
			names[f.name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Growth is what the latest build that has increased a field has added. Unlike for [Growing], other code may run
// between the builds.
type Growth map[field]addition

type addition struct {
	from, step int64
	input      int
}

// Add notes another build, and returns the sorted names of the fields in which it has repeated an earlier addition.
// Builds with the same facts and results have the same input.
func (g Growth) Add(before, after Sizes, input int) (repeated []string) {
	for f, size := range after {
		was, existed := before[f]
		now := addition{from: was.n, step: size.n - was.n, input: input}
		if !existed || now.step <= 0 {
			continue
		}
		earlier, hasGrown := g[f]
		if hasGrown && now.repeats(earlier, size.value) {
			repeated = append(repeated, f.name)
		}
		g[f] = now
	}
	slices.Sort(repeated)
	return repeated
}

// repeats needs more items from a build with more results, since a recipe that resets the field may add an equal one for each.
func (a addition) repeats(earlier addition, field reflect.Value) bool {
	if a.input == earlier.input {
		return a.step == earlier.step
	}
	if !isList(field) || a.step <= earlier.step || a.from < earlier.from+earlier.step {
		return false
	}
	items := func(from int64) string { return fmt.Sprint(field.Slice(int(from), int(from+earlier.step))) }
	return items(a.from) == items(earlier.from)
}
