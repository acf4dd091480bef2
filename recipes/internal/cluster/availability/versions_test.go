package availability

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

func TestVersions(t *testing.T) {
	const (
		old      = "version: 2.1.5\nfeatures: 3.9.2\n"
		patched  = "version: 2.1.6\nfeatures: 3.9.4\n"
		upgraded = "version: 3.0.0\nfeatures: 3.20.0\n"
		bLeads   = `<current_dc => <current_dc name="b"`
		bRunsOld = `<node name="b" => <node feature_set="3.9.2" name="b"`
		aOffline = `"a" online="true" => "a" online="false"`
	)
	for name, c := range map[string]struct {
		a        string
		b        []string
		warning  string
		rejected bool
	}{
		"compatible":                   {a: old, b: []string{patched}},
		"unknown":                      {b: []string{upgraded, aOffline}},
		"mixed":                        {a: old, b: []string{upgraded}, warning: "(2.1.5 on a, 3.0.0 on b): do not restart a except"},
		"the new node is out":          {a: upgraded, b: []string{old, aOffline}, warning: "do not restart b except"},
		"the old node is out":          {a: old, b: []string{upgraded, aOffline}, rejected: true},
		"the upgrade does not run yet": {a: old, b: []string{upgraded, aOffline, bRunsOld}},
	} {
		b := seen(append(c.b, bLeads, "held: yes\nproxy: yes")...)
		b.Host = "b"
		cl := Check{}.assemble([]recipes.Answer{{Host: "a", Printed: c.a}, b})
		if got := cl.mixed(); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
			t.Errorf("%s: the warning is %q", name, got)
		}
		report := cl.report()
		if strings.Contains(report.Error(), "a cannot join") != c.rejected || strings.HasPrefix(report.Hint(), "upgrade a ") != c.rejected {
			t.Errorf("%s: verify says %q with the hint %q", name, report.Error(), report.Hint())
		}
	}
}
