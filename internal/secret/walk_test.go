package secret

import (
	"reflect"
	"testing"
)

func TestWalkEndsAtAMapThatContainsItself(t *testing.T) {
	node := map[string]any{"count": 1}
	node["self"] = node
	numbers := 0
	Walk([]any{node, node}, func(p Part) bool {
		if p.Value.Kind() == reflect.Int {
			numbers++
		}
		return true
	})
	if numbers != 2 {
		t.Errorf("the number was visited %d times, want once for each use of the map", numbers)
	}
}
