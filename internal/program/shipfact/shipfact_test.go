package shipfact

import (
	"fmt"
	"testing"
)

func TestWithoutKeepsAllOtherFacts(t *testing.T) {
	facts := map[string]map[string]string{"a": {Name("shop"): "1", "releases of shop": "2"}, "b": {Name("shop"): "3"}, "c": {}}
	const want = "map[a:map[releases of shop:2] c:map[]]"
	if got := fmt.Sprint(Without(facts)); got != want || len(facts["a"]) != 2 {
		t.Errorf("got %s, want %s; the original is %v", got, want, facts)
	}
}
