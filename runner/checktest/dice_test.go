package checktest_test

import "math/rand/v2"

// dice makes a generator's choices.
type dice struct{ *rand.Rand }

func newDice(seed uint64) dice { return dice{rand.New(rand.NewPCG(seed, 0))} }

func (d dice) percent(n int) bool { return d.IntN(100) < n }

func (d dice) between(least, most int) int { return least + d.IntN(most-least+1) }

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// maybe returns one of the values in some percent of the calls, and otherwise the zero value.
func maybe[T any](d dice, percent int, from ...T) (value T) {
	if d.percent(percent) {
		value = pick(d, from...)
	}
	return value
}
