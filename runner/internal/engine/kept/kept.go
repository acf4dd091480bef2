// Package kept protects the results that a program collects in the fields of its recipes.
//
// To compare two builds, the engine runs a recipe's code more often than the run itself needs. Build may then
// reset a map, and a function of Host.After may append to a list twice. A [Guard] sees that in the
// recipe's memory, so it needs no source, and takes it back.
package kept

import "reflect"

// Guard watches the recipes of one run. The zero value watches nothing.
//
// No host may be at work during its methods, since a reporter may then write to a recipe. It writes only
// to memory that has changed during the functions that it was given or, in Rewind, during the last stage.
type Guard struct {
	recipes []any
	last    snapshot
	sizes   sizes

	collected values        // what the stages have changed, with its value before them
	inStage   values        // what the last of them has changed, with its value before that
	reset     map[cell]bool // those that a build has changed again

	// Since the last call of Keep or Revert:
	beforeBuild *snapshot // of the latest build; nil if there was none
	undo        values
	damaged     bool

	lost, unprotected bool
}

// Watch starts to watch recipes, unless the guard already does.
func (g *Guard) Watch(recipes []any) {
	if g.recipes == nil {
		*g = Guard{recipes: recipes, last: take(recipes, newTypes()), collected: values{}, reset: map[cell]bool{}, undo: values{}}
		g.sizes = measure(g.last.shared)
	}
}

// Collected reports whether the stages have changed a field that the guard protects.
func (g *Guard) Collected() bool { return len(g.collected) > 0 }

// Unprotected reports whether they have filled a struct with a lock, which the guard only measures.
func (g *Guard) Unprotected() bool { return g.unprotected }

// Lost reports whether a build has reset results, and was not reverted.
func (g *Guard) Lost() bool { return g.lost }

// Observe takes any change since the last snapshot for a result. The methods that run code begin with it.
func (g *Guard) Observe() {
	before := g.last
	changed := g.refresh()
	g.collected.add(changed)
	if len(changed) > 0 {
		for c := range g.last.values {
			if !before.reaches(c) {
				g.collected[c] = reflect.Value{}
			}
		}
	}
	grown := g.remeasure(func(old, now int64) bool { return now > old })
	g.unprotected = g.unprotected || grown
}

// EndStage is like Observe, and must come first after each stage.
func (g *Guard) EndStage() {
	g.inStage = g.last.changed()
	g.Observe()
}

// Rewind gives the recipes their values from before the last stage. Call it within Isolate.
func (g *Guard) Rewind() {
	for c, old := range g.inStage {
		if g.last.reaches(c) { // Isolate restores no others
			c.set(old)
		}
	}
}

// refresh takes a new snapshot if anything has changed, and returns the old values of that.
func (g *Guard) refresh() values {
	changed := g.last.changed()
	if len(changed) > 0 {
		g.last = take(g.recipes, g.last.types)
	}
	return changed
}

// remeasure reports whether a field of a struct with a lock has changed in some way.
func (g *Guard) remeasure(test func(old, now int64) bool) bool {
	before := g.sizes
	g.sizes = measure(g.last.shared)
	return before.has(g.sizes, test)
}

// Build runs a build of the recipes. Keep or Revert must follow before the next stage.
func (g *Guard) Build(build func()) {
	g.Observe()
	before := g.last
	build()
	g.beforeBuild = &before
	changed := g.refresh()
	emptied := g.remeasure(func(old, now int64) bool { return old > 0 && now == 0 })
	g.lost = g.lost || g.unprotected && emptied
	if len(changed) == 0 {
		return
	}
	g.undo.add(changed)
	for c, v := range before.values {
		if !g.last.reaches(c) { // a list that is cut will overwrite its old items
			g.undo.add(values{c: v})
		}
	}
	for c, initial := range g.collected {
		if _, is := changed[c]; is && !longer(c.get(), initial) { // a build may sort a list, or add to it
			g.reset[c] = true
			g.damaged = true
		}
		g.damaged = g.damaged || before.reaches(c) && !g.last.reaches(c)
	}
}

// Refill runs functions that the run has called before. They may fill in what a build has just made or reset, and
// their other changes are taken back. It reports false if they have added to results in a struct with a lock.
func (g *Guard) Refill(calls func()) (exact bool) {
	g.Observe()
	calls()
	for c, old := range g.last.changed() {
		if g.beforeBuild != nil && (g.reset[c] || !g.beforeBuild.reaches(c)) {
			g.undo.add(values{c: old})
			g.damaged = true
		} else {
			c.set(old)
		}
	}
	g.refresh()
	doubled := g.remeasure(func(old, now int64) bool { return old > 0 && now > old })
	return !doubled
}

// Isolate is like Refill, but takes back all changes.
func (g *Guard) Isolate(calls func()) {
	g.Observe()
	calls()
	g.last.changed().restore()
}

// Keep accepts the builds so far, since the run goes on with one of them.
func (g *Guard) Keep() {
	g.lost = g.lost || g.damaged
	g.damaged = false
	g.beforeBuild = nil
	clear(g.undo)
}

// Revert takes back the builds so far, since the run goes on with the one before them.
func (g *Guard) Revert() {
	if len(g.undo) > 0 {
		g.undo.restore()
		g.refresh()
	}
	g.damaged = false
	g.Keep()
}

// Redo returns a function that gives the recipes again what the builds so far have set. Call it within Isolate.
func (g *Guard) Redo() func() {
	built := values{}
	for c := range g.undo {
		built[c] = c.get()
	}
	return built.restore
}

// longer reports whether a value is a list that has more items than another, which may be missing.
func longer(v, other reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Len() > 0 && (!other.IsValid() || v.Len() > other.Len())
}
