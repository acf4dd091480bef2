package recipes

import "slices"

// indexFrom is the number of tasks from which an index is worth its memory.
const indexFrom = 32

// workIndex finds a host's tasks by name. [Host.Work] is public, so the index starts
// over if a recipe has removed or reordered tasks. The zero value is ready to use.
type workIndex struct {
	positions map[string]int
	size      int    // how many tasks are indexed
	last      string // the name of the last one
}

// find returns the position of the last task with that name, or -1.
func (x *workIndex) find(work []Work, name string) int {
	if len(work) < indexFrom {
		for i, w := range slices.Backward(work) {
			if w.Task.String() == name {
				return i
			}
		}
		return -1
	}
	at := func(i int, name string) bool { return i >= 0 && i < len(work) && work[i].Task.String() == name }
	if i, found := x.positions[name]; !at(x.size-1, x.last) || found && !at(i, name) {
		*x = workIndex{positions: make(map[string]int, len(work))}
	}
	for ; x.size < len(work); x.size++ {
		x.last = work[x.size].Task.String()
		x.positions[x.last] = x.size
	}
	if i, found := x.positions[name]; found {
		return i
	}
	return -1
}
