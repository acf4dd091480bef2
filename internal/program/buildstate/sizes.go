package buildstate

import (
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
)

// The first two builds lack the tasks that need a fact or a result, and a counter looks like a random number. So
// the fields of a recipe are compared too, though they cannot show whether a task uses them.

// Variable is a package variable that each build adds to. Unlike a field, only the source shows it.
type Variable struct {
	Name  string
	Place string // of the addition
}

// Sizes has the lengths of the lists and texts, and the integers, in the fields of some recipes.
type Sizes map[field]int64

type field struct {
	address uintptr
	name    string
	isList  bool // or a text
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
		isPartOfRecipe := own == pkg || pkg == wrappers
		if isPartOfRecipe && !secret.HasLock(v.Type()) {
			for f, value := range v.Fields() {
				s.read(value, f.Name, own)
			}
		}
	case !v.CanAddr() || name == "":
	case v.Kind() == reflect.Slice || v.Kind() == reflect.String:
		s.sizes[field{v.UnsafeAddr(), name, true}] = int64(v.Len())
	case isIndirect: // a number may be the program's own counter of the builds
	case v.CanInt():
		s.sizes[field{v.UnsafeAddr(), name, false}] = v.Int()
	case v.CanUint():
		s.sizes[field{v.UnsafeAddr(), name, false}] = int64(v.Uint())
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

// Growth is what the builds have added to each field. Unlike for [Growing], other code may run between them.
type Growth map[field]addition

// addition is the latest one to a field.
type addition struct {
	step    int64
	input   int
	doubted bool // it has grown with two inputs
}

// Add notes another build. Builds with the same facts and results have the same input. It returns the sorted names
// of the fields that the build has increased as much as an earlier one with that input.
//
// A list that grows with a new input may have been reset, and filled from more results. The first time that happens,
// Add asks for another build, since only that can tell.
func (g Growth) Add(before, after Sizes, input int) (repeated []string, buildAgain bool) {
	for f, size := range after {
		was, existed := before[f]
		step := size - was
		if !existed || step <= 0 {
			continue
		}
		earlier, hasGrown := g[f]
		if hasGrown && earlier.input == input && earlier.step == step {
			repeated = append(repeated, f.name)
		}
		inDoubt := hasGrown && earlier.input != input && f.isList
		buildAgain = buildAgain || inDoubt && !earlier.doubted
		g[f] = addition{step: step, input: input, doubted: earlier.doubted || inDoubt}
	}
	slices.Sort(repeated)
	return repeated, buildAgain
}
