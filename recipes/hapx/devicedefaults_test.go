package hapx_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

// patient has its own default for the device's timeout.
type patient struct{ hapx.Recipe }

func (r patient) WithDefaults() patient {
	r.Device.Timeout = cmp.Or(r.Device.Timeout, 20*time.Second)
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// cautious has the usual defaults, whatever the token is.
type cautious struct{ hapx.Recipe }

func (r cautious) WithDefaults() cautious {
	r.Device.Timeout = cmp.Or(r.Device.Timeout, 3*time.Second)
	r.Device.SyncTimeout = cmp.Or(r.Device.SyncTimeout, 5*time.Second)
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// wrapped reads the defaults in its own Build.
type wrapped struct{ hapx.Recipe }

func (r wrapped) WithDefaults() wrapped { return wrapped{r.Recipe.WithDefaults()} }

func (r wrapped) Build(p *recipes.Play) error { return cmp.Or(r.Device.Validate(), r.Recipe.Build(p)) }

// ownDevice does not apply the defaults of its settings in Build.
type ownDevice struct {
	hapx.Recipe
	Settings qdevice.Settings
}

func (r ownDevice) WithDefaults() ownDevice {
	r.Settings = r.Settings.WithDefaults(4 * time.Second)
	return r
}

func (r ownDevice) Build(p *recipes.Play) error {
	r.Device = r.Settings
	return cmp.Or(r.Settings.Validate(), r.Recipe.Build(p))
}

func TestDeviceTimeoutsOfABoundRecipe(t *testing.T) {
	const hosts = `all: {hosts: {w: {hrun_address: 192.168.4.9/27}},
  children: {hapx: {hosts: {a: {hrun_address: 192.168.4.2/27}, b: {hrun_address: 192.168.4.3/27}}}}, vars: {hapx: {arbiter: w, PARAMETERS}}}`
	for _, test := range []struct {
		recipe           recipes.Recipe
		parameters, want string
	}{
		{hapx.Recipe{}, "", "3000 5000"},
		{hapx.Recipe{}, "corosync: {token: 9s}", "9000 11000"},
		{hapx.Recipe{}, "corosync: {token: 3m}", "120000 120000"},
		{hapx.Recipe{}, "device: {timeout: 6s}", "6000 8000"},
		{hapx.Recipe{}, "corosync: {token: 9s}, device: {sync_timeout: 5s}", "5000 5000"},
		{patient{}, "corosync: {token: 9s}", "20000 22000"},
		{cautious{}, "corosync: {token: 9s}", "3000 5000, with a warning"},
		{hapx.Recipe{}, "corosync: {token: 9s}, device: {timeout: 3s, sync_timeout: 5s}", "3000 5000"},
		{wrapped{}, "", "3000 5000"},
		{wrapped{}, "corosync: {token: 9s}", "3000 5000, with a warning"},
		{ownDevice{}, "corosync: {token: 9s}", "4000 6000"},
	} {
		inv := recipestest.Inventory(t, strings.Replace(hosts, "PARAMETERS", test.parameters, 1))
		play := recipestest.Build(t, inv, recipes.Bind("hapx", test.recipe))
		got := deviceTimeouts(play)
		if strings.Contains(strings.Join(play.Warnings, ""), "the timeouts in device") {
			got += ", with a warning"
		}
		if got != test.want {
			t.Errorf("%T with %s: %s, want %s", test.recipe, test.parameters, got, test.want)
		}
	}
}

// slow has its own limit for a crash, and a cluster that the program shares.
type slow struct {
	hapx.Recipe
	Other *hapx.Recipe
}

func (r slow) WithDefaults() slow {
	r.Failover.Crash = cmp.Or(r.Failover.Crash, 40*time.Second)
	return r
}

func TestDefaultsKeepAChosenLimit(t *testing.T) {
	other := hapx.Recipe{}.WithDefaults()
	got := binding.Defaults(slow{Other: &other})
	if got.Failover.Crash != 40*time.Second || other.Failover.Crash == 0 {
		t.Errorf("the limits are %v and %v", got.Failover.Crash, other.Failover.Crash)
	}
}

func deviceTimeouts(play *recipes.Play) string {
	var values []string
	for _, s := range play.Stages {
		for _, w := range s.Hosts[0].Work {
			content, _ := w.Task.(file.Content)
			if !strings.HasSuffix(content.Path, "/qdevice/settings") {
				continue
			}
			for line := range strings.Lines(content.Body) {
				_, value, found := strings.Cut(line, "timeout: ")
				if found {
					values = append(values, strings.TrimSpace(value))
				}
			}
		}
	}
	return strings.Join(values, " ")
}
