package hapx_test

import (
	"path"
	"slices"
	"strings"
	"testing"
)

func TestSupervision(t *testing.T) {
	const unguarded = "hrun-backends hrun-links hrun-maintenance hrun-reach hrun-started proxy-loaded proxy-state"
	for parameters, want := range map[string]string{
		"":                           "hrun-backends hrun-guard hrun-links hrun-maintenance hrun-reach hrun-started proxy-loaded proxy-state",
		"pacemaker: {stonith: true}": unguarded,
		"pacemaker: {fencing: [{id: power, agent: fence_dummy}]}": unguarded,
		"no_supervision: true": "hrun-started proxy-loaded proxy-state",
		"no_supervision: true, pacemaker: {proxy: {agent: 'systemd:haproxy'}}": "hrun-started proxy-loaded proxy-state",
	} {
		p, err := buildLayout(t, "", "hapx: {"+parameters+"}")
		if err != nil {
			t.Fatal(err)
		}
		var programs []string
		for _, s := range p.Stages {
			for _, w := range s.Hosts[0].Work {
				if name := w.Task.String(); strings.HasPrefix(name, "file /usr/local/sbin/") {
					programs = append(programs, path.Base(name))
				}
			}
		}
		slices.Sort(programs)
		if got := strings.Join(programs, " "); got != want {
			t.Errorf("%s: installs %q, want %q", parameters, got, want)
		}
		if rules := configuration(t, p).Locations; want == "proxy-loaded proxy-state" && len(rules) > 0 {
			t.Errorf("%s: has the constraints %v", parameters, rules)
		}
	}
}
