package soak

import (
	"slices"
	"testing"
)

func TestRandomIsRepeatedByItsSeed(t *testing.T) {
	t.Setenv("HRUN_SEED", "18446744073709551615")
	if a, b := Random(t).Uint64(), Random(t).Uint64(); a != b {
		t.Errorf("the same seed gives %d and %d", a, b)
	}
}

func TestCasesOfASoakTestAreAll(t *testing.T) {
	for soak, want := range map[string]int{"": 3, "1": 100} {
		t.Setenv("HRUN_SOAK", soak)
		if got := Cases(3, 100); got != want {
			t.Errorf("HRUN_SOAK=%s: %d cases, want %d", soak, got, want)
		}
	}
}

func TestSample(t *testing.T) {
	for soak, want := range map[string]int{"": 2, "1": 4} {
		t.Setenv("HRUN_SOAK", soak)
		got := Sample(t, 2, "a", "b", "c", "d")
		slices.Sort(got)
		if len(slices.Compact(got)) != want {
			t.Errorf("HRUN_SOAK=%s: %q, want %d different cases", soak, got, want)
		}
		if got := Subset(t, 2, "a", "b", "c", "d"); !slices.IsSorted(got) || len(slices.Compact(got)) != want {
			t.Errorf("HRUN_SOAK=%s: %q, want %d different cases in order", soak, got, want)
		}
		if got := Entries(t, 2, map[string]int{"a": 1, "b": 2, "c": 3, "d": 4}); len(got) != want {
			t.Errorf("HRUN_SOAK=%s: %v, want %d cases", soak, got, want)
		}
	}
}

func TestInRotation(t *testing.T) {
	of := func(rotation string) []string {
		t.Setenv("HRUN_TEST_ROTATION", rotation)
		return InRotation("a", "b")
	}
	if all, one, next := of(""), of("7"), of("8"); len(all) != 2 || len(one) != 1 || len(next) != 1 || one[0] == next[0] {
		t.Errorf("got %q without a rotation, and then %q and %q", all, one, next)
	}
}
