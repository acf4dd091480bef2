package stalecaches

import "testing"

func TestCompare(t *testing.T) {
	refused := Steps{"a.go:1": {"web": true, "db": true}}
	for name, c := range map[string]struct {
		later             Steps
		repeats, replaces bool
	}{
		"the same steps":    {Steps{"a.go:1": {"web": true, "db": true}}, true, false},
		"fewer hosts":       {Steps{"a.go:1": {"web": true}}, true, false},
		"a further step":    {Steps{"a.go:1": {"web": true, "db": true, "other": true}}, true, false},
		"new content":       {Steps{"a.go:1": {"new": true}}, false, true},
		"one step replaced": {Steps{"a.go:1": {"web": true, "new": true}}, true, true},
		"another recipe":    {Steps{"b.go:1": {"web": true}}, false, false},
	} {
		repeats, replaces := refused.compare(c.later)
		if repeats != c.repeats || replaces != c.replaces {
			t.Errorf("%s: repeats is %t, and replaces is %t", name, repeats, replaces)
		}
	}
}
