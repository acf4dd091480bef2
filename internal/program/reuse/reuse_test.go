package reuse

import "testing"

type task struct{ Environment map[string]string }

func (task) String() string { return "task" }

func TestOnlyALostValueCounts(t *testing.T) {
	for _, c := range []struct {
		was, now string
		isLost   bool
	}{
		{"a", "a", false},
		{"/", "/", false},
		{"", "a", false},
		{"web1", "web1,web2", false},
		{"/bin", "/opt/bin:/bin", false},
		{"a", "", true},
		{"web1", "web2", true},
		{"web1", "web10", true},
		{"10.0.1.1", "10.0.1.2", true},
	} {
		for _, firstRuns := range []bool{true, false} {
			tracker := Tracker{}
			shared := task{map[string]string{"KEY": c.was}}
			tracker.Add(shared, 0, firstRuns)
			shared.Environment["KEY"] = c.now
			found := tracker.Add(shared, 0, true)
			if (len(found) > 0) != (c.isLost && firstRuns) {
				t.Errorf("%+v, first task runs: %v: found %v", c, firstRuns, found)
			}
		}
	}
}
