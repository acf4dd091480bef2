package secret

import (
	"slices"
	"strings"
)

// Index finds out which of many texts occur verbatim in another, in a time that does not depend on their
// number. The zero value is empty. Only reading it is safe for concurrent use.
type Index struct {
	texts    []string
	position map[string]int
	lengths  map[[shortest]byte][]int // of the texts that begin with these bytes
}

// Add adds a text, unless it is too short to be masked.
func (x *Index) Add(text string) {
	if _, has := x.position[text]; has || len(text) < shortest {
		return
	}
	if x.position == nil {
		x.position, x.lengths = map[string]int{}, map[[shortest]byte][]int{}
	}
	x.position[text] = len(x.texts)
	x.texts = append(x.texts, text)
	if start := startOf(text); !slices.Contains(x.lengths[start], len(text)) {
		x.lengths[start] = append(x.lengths[start], len(text))
	}
}

// All returns the texts. Callers must not modify it.
func (x *Index) All() []string { return slices.Clip(x.texts) }

func startOf(text string) (start [shortest]byte) {
	copy(start[:], text)
	return start
}

// Within returns the texts that occur in another, in the order in which they were added.
func (x *Index) Within(text string) (found []string) {
	const few = 32 // searching for each of them is faster
	if len(x.texts) <= few {
		for _, own := range x.texts {
			if strings.Contains(text, own) {
				found = append(found, own)
			}
		}
		return found
	}
	var positions []int
	for rest := text; len(rest) >= shortest; rest = rest[1:] {
		for _, n := range x.lengths[startOf(rest)] {
			if n > len(rest) {
				continue
			}
			if i, has := x.position[rest[:n]]; has {
				positions = append(positions, i)
			}
		}
	}
	slices.Sort(positions)
	for _, i := range slices.Compact(positions) {
		found = append(found, x.texts[i])
	}
	return found
}
