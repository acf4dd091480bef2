package stepid

import (
	"slices"
	"strings"
	"sync"
)

// Order keeps lists in the order in which they were first built, so that a saved plan is checked and applied
// as it was reviewed. It rearranges a list only if it knows one with exactly the same items in the
// same scope. The zero value knows none. It is safe for concurrent use.
type Order struct {
	mu    sync.Mutex
	lists map[string][]string // by the sum of their items
	seal  func(string) string // nil unless it is loaded
}

const (
	orderVersion = "1"
	sealedLength = 10 // hex digits of an item
)

// LoadOrder reverses [Order.Save], given the same function. It ignores lines of another version.
func LoadOrder(lines []string, seal func(string) string) *Order {
	o := &Order{lists: map[string][]string{}, seal: seal}
	for _, line := range lines {
		if items, ok := strings.CutPrefix(line, orderVersion+" "); ok {
			list := strings.Fields(items)
			o.lists[SumOfSet(list)] = list
		}
	}
	return o
}

// Save returns a line for each list. Seal returns a keyed digest in hex, since an item may cover a secret.
func (o *Order) Save(seal func(string) string) (lines []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, list := range o.lists {
		words := []string{orderVersion}
		for _, item := range list {
			words = append(words, seal(item)[:sealedLength])
		}
		lines = append(lines, strings.Join(words, " "))
	}
	slices.Sort(lines)
	return lines
}

// Arrange puts a list in the order that its IDs first had, and reports whether that has moved anything.
func Arrange[T any](o *Order, scope string, ids []string, list []T) (moved bool) {
	if len(list) < 2 {
		return false
	}
	items := make([]string, len(ids))
	byItem := map[string][]T{}
	for i, id := range ids {
		items[i] = o.item(scope, id)
		byItem[items[i]] = append(byItem[items[i]], list[i])
	}
	first := o.first(items)
	for i, item := range first {
		list[i] = byItem[item][0]
		byItem[item] = byItem[item][1:]
	}
	return !slices.Equal(first, items)
}

// IsFirstChoice reports whether a step is the one that was first given for a scope, apart from times.
// It stores the scope and the step as lists of one item.
func (o *Order) IsFirstChoice(scope string, s Step) bool {
	asked := []string{o.item(scope, "choice")}
	chosen := []string{o.item(scope, Sum(s.Host, s.Stage, s.Timeless().Sum()))}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.lists[SumOfSet(asked)] == nil {
		o.add(asked)
		o.add(chosen)
	}
	return o.lists[SumOfSet(chosen)] != nil
}

func (o *Order) item(scope, id string) string {
	if o.seal == nil {
		return Sum(scope, id)
	}
	return o.seal(Sum(scope, id))[:sealedLength]
}

func (o *Order) first(items []string) []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	sum := SumOfSet(items)
	if o.lists[sum] == nil {
		o.add(items)
	}
	return o.lists[sum]
}

func (o *Order) add(items []string) {
	if o.lists == nil {
		o.lists = map[string][]string{}
	}
	o.lists[SumOfSet(items)] = items
}
