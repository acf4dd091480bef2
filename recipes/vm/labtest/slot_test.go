package labtest_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

func TestSlotsShareNoNameAndNoPort(t *testing.T) {
	taken := map[string]bool{}
	for range 10 {
		slot, err := labtest.Reserve()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(slot.Release)
		if taken[slot.Name] || taken[slot.Port] {
			t.Errorf("name %s or port %s was handed out twice", slot.Name, slot.Port)
		}
		taken[slot.Name], taken[slot.Port] = true, true
	}
}
