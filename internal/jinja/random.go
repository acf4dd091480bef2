package jinja

import (
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/pycompat/pyrandom"
)

// draw returns what f makes of a generator. Without a seed, that differs each time.
func draw[T any](c *call, name string, seed any, f func(*pyrandom.Generator) T) T {
	if seed != nil {
		return f(generatorFor(seed))
	}
	return recorded(c, name, func() (T, error) { return f(&pyrandom.Generator{}), nil })
}

// recordsItems reports whether a draw from a list is recorded as items instead of positions. That
// holds even if the list has changed by the time of a replay, as a list of hosts may. Only
// strings are sure to come back as they were.
func recordsItems(c *call, seed any, all []any) bool {
	return seed == nil && c.env.Record != nil && !c.env.RecordsInputs && !slices.ContainsFunc(all, func(item any) bool { return !is[string](plain(item)) })
}

func generatorFor(seed any) *pyrandom.Generator {
	if isInteger(seed) {
		return pyrandom.FromInteger(wide(seed))
	}
	return pyrandom.FromText(as[string](seed))
}

func randomFilter(v any, c *call) any {
	start, step, seed := c.optional("start", nil), c.optional("step", nil), c.optional("seed", nil)
	below := func(n any) any {
		return draw(c, "random "+str(n), seed, func(g *pyrandom.Generator) any { return Integer(g.BigBelow(wide(n))) })
	}
	if isInteger(v) {
		if !truth(start) {
			start = int64(0)
		}
		if !truth(step) {
			step = int64(1)
		}
		choices := negate(operateOnIntegers("//", operateOnIntegers("-", start, v), step))
		if compare(choices, int64(1)) < 0 {
			panic(failf("the range is empty"))
		}
		return operateOnIntegers("+", start, operateOnIntegers("*", step, below(choices)))
	}
	all := items(v)
	if len(all) == 0 || truth(start) || truth(step) {
		panic(failf("expected a number, or a list with items and no start or step"))
	}
	if recordsItems(c, seed, all) {
		return draw(c, "random item", nil, func(g *pyrandom.Generator) []any { return []any{all[g.Below(int64(len(all)))]} })[0]
	}
	return all[as[int64](below(int64(len(all))))]
}

func shuffleFilter(v any, c *call) any {
	seed := c.optional("seed", nil)
	if !truth(seed) {
		seed = nil
	}
	if !is[string](defined(v)) && !isCollection(v) {
		return v
	}
	all := items(v)
	if recordsItems(c, seed, all) {
		return draw(c, "shuffled items", nil, func(g *pyrandom.Generator) []any {
			shuffled := append([]any{}, all...)
			g.Shuffle(shuffled)
			return shuffled
		})
	}
	order := draw(c, "shuffle "+strconv.Itoa(len(all)), seed, func(g *pyrandom.Generator) []any {
		order := make([]any, len(all))
		for i := range order {
			order[i] = int64(i)
		}
		g.Shuffle(order)
		return order
	})
	return mapped(order, func(i any) any { return all[as[int64](i)] })
}
