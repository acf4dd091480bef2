package lazyregexp

import "testing"

func TestCompilesOnceAndOnlyWhenUsed(t *testing.T) {
	New(`(`) // would panic
	digits := New(`^\d+$`)
	if first := digits(); first != digits() || !first.MatchString("12") || first.MatchString("a") {
		t.Errorf("got %v", first)
	}
}
