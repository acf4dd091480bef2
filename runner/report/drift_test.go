package report

import "testing"

func TestDrift(t *testing.T) {
	beside := func(c Counts) map[string]Counts { return map[string]Counts{"a": {OK: 1}, "b": c} }
	for name, c := range map[string]struct {
		summary Summary
		want    Drift
	}{
		"not a check": {Summary{Hosts: beside(Counts{Planned: 1})}, ""},
		"ok":          {Summary{Check: true, Hosts: beside(Counts{OK: 1, Rescued: 1})}, InSync},
		"planned":     {Summary{Check: true, Hosts: beside(Counts{Planned: 1, Waiting: 1})}, Drifted},
		"waiting":     {Summary{Check: true, Hosts: beside(Counts{Waiting: 1})}, DriftUnknown},
		"unchecked":   {Summary{Check: true, Hosts: beside(Counts{Unchecked: 2, Harmless: 1})}, DriftUnknown},
		"harmless":    {Summary{Check: true, Hosts: beside(Counts{Unchecked: 2, Harmless: 2})}, InSync},
		"unreachable": {Summary{Check: true, Hosts: beside(Counts{Unreachable: true})}, DriftUnknown},
		"stopped":     {Summary{Check: true, Hosts: beside(Counts{}), Failed: true}, DriftUnknown},
		"no hosts":    {Summary{Check: true}, DriftUnknown},
	} {
		if got := c.summary.Drift(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
