package manager_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	hapxretire "github.com/hrun-dev/hrun/recipes/hapx/retire"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	vrrpretire "github.com/hrun-dev/hrun/recipes/vrrp/retire"
	"github.com/hrun-dev/hrun/tasks/packages"
)

func moves() map[string][]recipes.Recipe {
	main := netip.MustParsePrefix("192.0.2.9/24")
	h, v := hapx.Recipe{Group: "lb", VIP: main, Arbiter: "c"}, vrrp.Recipe{Group: "lb", VIP: main}
	h.Firewall.Enabled = new(true)
	return map[string][]recipes.Recipe{
		"to vrrp": {hapxretire.Recipe{Recipe: h}, v},
		"to hapx": {vrrpretire.Recipe{Recipe: v}, h},
		"rebuild": {hapxretire.Recipe{Recipe: h}, h},
	}
}

func TestAllPackagesPrecedeTheStop(t *testing.T) {
	for name, both := range moves() {
		stages := recipestest.Build(t, recipestest.Inventory(t, hosts), both...).Stages
		stop := slices.IndexFunc(stages, func(s *recipes.Stage) bool { return s.Name == "stop" })
		var early, late []string
		for i, s := range stages {
			if i > stop && s.Name == "arbiter" {
				t.Errorf("%s: the arbiter is set up after the stop", name)
			}
			for _, w := range s.Hosts[0].Work {
				if set, is := w.Task.(packages.Set); is && i > stop {
					late = append(late, set.Names...)
				} else if i < stop && strings.HasPrefix(w.Task.String(), "packages ") {
					early = append(early, strings.Fields(strings.ReplaceAll(w.Task.String(), ",", ""))...)
				}
			}
		}
		if len(late) == 0 || slices.ContainsFunc(late, func(p string) bool { return !slices.Contains(early, p) }) {
			t.Errorf("%s: installs %q before the stop, and needs %q", name, early, late)
		}
	}
}

func TestBackupLastsUntilTheNewClusterServes(t *testing.T) {
	for name, both := range moves() {
		var names []string
		for _, s := range recipestest.Build(t, recipestest.Inventory(t, hosts), both...).Stages {
			names = append(names, s.Name)
		}
		if names[slices.Index(names, "stop")-1] != "backup" || names[len(names)-1] != "end of the move" {
			t.Errorf("%s: the stages are %q, want the backup before the stop, and its end last", name, names)
		}
	}
}

func TestFailedTrialKeepsTheOldCluster(t *testing.T) {
	for name, both := range moves() {
		for printed, want := range map[string]string{
			"0 fails bad line\n0 fails\n": "would fail: bad line",
			"0 lacks daemon\n":            "have not installed daemon",
			"":                            "",
		} {
			world := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, hosts), both...))
			world.Prints("b", "the new cluster can start", printed)
			done := world.Apply()
			if started := strings.Contains(done, "handler reload haproxy"); !strings.Contains(done, want) || started != (want == "") {
				t.Errorf("%s, %q:\n%s", name, printed, done)
			}
		}
	}
}
