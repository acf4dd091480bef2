package ansiblecore

import "testing"

func TestTheRangeOfReleases(t *testing.T) {
	for r, want := range map[Release]struct{ old, untested bool }{
		"": {}, "devel": {}, "2.14.0": {}, Newest + ".9rc1": {},
		"2.9.27": {old: true}, "1.99.0": {old: true}, "2.100.0.dev0": {untested: true}, "3.0.0": {untested: true},
	} {
		if r.Before(Oldest) != want.old || r.IsUntested() != want.untested {
			t.Errorf("%q is not %+v", r, want)
		}
	}
}
