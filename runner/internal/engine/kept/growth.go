package kept

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
)

// Growth finds the lists, texts and counts that each build adds to, and resets them as the recipe should have.
//
// One build cannot show those, since a recipe may fill a field only once, as a cache. So a field that has grown
// is left alone until it has grown again in a build with the same input. The zero value knows of no field.
type Growth struct {
	suspects map[cell]*growing // they have grown in the latest build
	passed   map[cell]*growing // they have not grown in a test with the latest input
	reset    map[cell]*growing
	repeated map[cell]string // the names of those that cannot be reset
	types    *types
}

// growing is a field that a build has added to.
type growing struct {
	name       string
	start, end reflect.Value // before and after that build; start is missing if the field did not exist
	locked     bool          // it is a list in a struct with a lock, so those are only its lengths
}

func (f *growing) step() float64 { return amount(f.end) - amount(f.start) }

// isRepeatedBy tells another addition from a new value that happens to be larger, such as a time.
func (f *growing) isRepeatedBy(later *growing) bool {
	if later == nil || amount(later.start) < amount(f.end) {
		return false
	}
	sameStep := math.Abs(later.step()-f.step()) < f.step()/1e9 // sums of fractions are rounded
	return sameStep || f.locked || isSequence(later.end) && startsWith(later.end, later.start)
}

// Observe runs a build, and notes the fields that it adds to. It is told whether earlier builds have had another input.
func (g *Growth) Observe(recipes []any, newInput bool, build func()) {
	if g.types == nil {
		*g = Growth{reset: map[cell]*growing{}, repeated: map[cell]string{}, types: newTypes()}
	}
	if newInput || g.passed == nil {
		g.passed = map[cell]*growing{}
	}
	before := take(recipes, g.types)
	g.suspects = g.grownBy(recipes, before, build)
	for c, f := range g.suspects {
		earlier := g.passed[c]
		if earlier != nil && earlier.isRepeatedBy(f) { // a loop over a map may not reach it each time
			g.repeated[c] = f.name
		}
		if earlier != nil || !newInput && !f.locked && !before.reaches(c) { // each build may make new data
			delete(g.suspects, c)
		}
	}
}

// grownBy runs a build, and returns the fields that it has added to, except those that are known for it.
func (g *Growth) grownBy(recipes []any, before snapshot, build func()) map[cell]*growing {
	starts := maps.Clone(before.values)
	for c, v := range starts {
		if v.Kind() == reflect.Slice && v.Len() > 0 && v.Len() < v.Cap() { // the build may sort its new items among these
			starts[c] = reflect.AppendSlice(reflect.Zero(v.Type()), v)
		}
	}
	lengths := measure(before.shared)
	build()
	after := takeWithNames(recipes, g.types, map[cell]string{})
	found := map[cell]*growing{}
	for c, v := range after.values {
		if c.items == 0 && amount(v) > amount(starts[c]) {
			found[c] = &growing{name: after.names[c], start: starts[c], end: v}
		}
	}
	newLengths := measure(after.shared)
	for _, v := range after.shared {
		for field, value := range v.Fields() {
			c := variable(value)
			old, known := lengths[c]
			if known && newLengths[c] > old && value.Kind() == reflect.Slice {
				found[c] = &growing{name: field.Name, start: reflect.ValueOf(old), end: reflect.ValueOf(newLengths[c]), locked: true}
			}
		}
	}
	maps.DeleteFunc(found, func(c cell, _ *growing) bool {
		_, repeated := g.repeated[c]
		return repeated || g.reset[c] != nil
	})
	return found
}

// NeedsTest reports whether Test has to precede the next build. It forgets the growth that has been reverted.
func (g *Growth) NeedsTest() bool {
	maps.DeleteFunc(g.suspects, func(c cell, f *growing) bool { return !f.locked && amount(c.get()) < amount(f.end) })
	return len(g.suspects) > 0
}

// Test repeats the build that Observe has run, and takes back what that changes.
func (g *Growth) Test(recipes []any, build func()) {
	before := take(recipes, g.types)
	again := g.grownBy(recipes, before, build)
	before.changed().restore()
	for c, f := range g.suspects {
		switch {
		case !f.isRepeatedBy(again[c]):
			g.passed[c] = f
		case f.locked || !c.has(f.end): // a reset would lose what a stage has added
			g.repeated[c] = f.name
		default:
			g.reset[c] = f
		}
	}
	g.suspects = nil
}

// Resets reports whether Reset has anything to do.
func (g *Growth) Resets() bool { return len(g.reset) > 0 }

// Reset precedes each build. The guard tells which fields also have results from the stages.
func (g *Growth) Reset(guard *Guard) {
	for c, f := range g.reset {
		_, collected := guard.collected[c]
		switch {
		case collected:
			g.giveUp(c)
		case f.start.Kind() == reflect.Slice: // the tasks of an earlier build may hold the items that follow
			c.set(f.start.Slice3(0, f.start.Len(), f.start.Len()))
		case f.start.IsValid() || c.entry:
			c.set(f.start)
		default:
			c.set(reflect.Zero(c.of))
		}
	}
}

func (g *Growth) giveUp(c cell) {
	g.repeated[c] = g.reset[c].name
	delete(g.reset, c)
}

// Refill runs a build that begins with Reset. If that fails, the fields get their values back. So does one that the
// build has not filled again: it is no longer reset, and the build is repeated.
//
// With the same input, a list only has to be as long as it was, since it may hold a time or a local file.
func (g *Growth) Refill(newInput bool, build func() (succeeded bool)) {
	before := values{}
	for c := range g.reset {
		before[c] = c.get()
	}
	succeeded := build()
	lost := false
	for c := range g.reset {
		now, old := c.get(), before[c]
		lacks := amount(now) < amount(old) || newInput && isSequence(old) && !startsWith(now, old)
		if lacks && succeeded {
			g.giveUp(c)
			lost = true
		}
	}
	if lost || !succeeded {
		before.restore()
	}
	if lost {
		g.Refill(newInput, build)
	}
}

// Repeated returns the sorted names of the fields that several builds have added to.
func (g *Growth) Repeated() []string {
	return slices.Compact(slices.Sorted(maps.Values(g.repeated)))
}

// amount returns a length or a number, or their sum for a struct. The value may be missing.
func amount(v reflect.Value) (sum float64) {
	v = concrete(v)
	switch {
	case isSequence(v):
		return float64(v.Len())
	case v.CanInt():
		return float64(v.Int())
	case v.CanUint():
		return float64(v.Uint())
	case v.CanFloat():
		return v.Float()
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			sum += amount(field)
		}
	}
	return sum
}

func concrete(v reflect.Value) reflect.Value {
	if v.Kind() == reflect.Interface {
		return v.Elem()
	}
	return v
}

func isSequence(v reflect.Value) bool {
	kind := concrete(v).Kind()
	return kind == reflect.Slice || kind == reflect.String
}

// startsWith takes lists or texts, which may be missing.
func startsWith(v, start reflect.Value) bool {
	v, start = concrete(v), concrete(start)
	switch {
	case amount(start) == 0:
		return true
	case v.Kind() != start.Kind() || v.Len() < start.Len():
		return false
	case v.Kind() == reflect.String:
		return strings.HasPrefix(v.String(), start.String())
	}
	return reflect.DeepEqual(v.Slice(0, start.Len()).Interface(), start.Interface())
}
