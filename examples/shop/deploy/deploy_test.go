package deploy

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

const hosts = `
[all:vars]
hrun_strict_recipes=true
[db]
db1 hrun_address=192.0.2.10/24
[web]
web1 hrun_address=192.0.2.11/24
web2 hrun_address=192.0.2.12/24
`

func build(t *testing.T, inventory string) *recipes.Play {
	return recipestest.Build(t, recipestest.Inventory(t, inventory), Recipe{Domain: "shop.test"})
}

func simulate(t *testing.T) *recipestest.World { return recipestest.Simulate(t, build(t, hosts)) }

func TestSecondRunChangesNothing(t *testing.T) {
	world := simulate(t)
	run := world.Apply()
	if !strings.Contains(run, `PGHOST="192.0.2.10"`) {
		t.Errorf("the shop is not told where its database is:\n%s", run)
	}
	if left := world.Check(); left != "" {
		t.Errorf("a second run would change:\n%s", left)
	}
}

func TestBadReleaseStopsAtTheFirstHost(t *testing.T) {
	world := simulate(t)
	world.Fail("web1", "wait until shop is healthy")
	run := world.Apply()
	if strings.Count(run, "handler restart shop") != 1 {
		t.Errorf("the release has not stopped at web1:\n%s", run)
	}
}

func TestBadUpgradeRollsBack(t *testing.T) {
	moved := strings.Replace(hosts, "192.0.2.10", "192.0.2.20", 1) // a new PGHOST makes a new release
	world := recipestest.SimulateAfter(t, build(t, hosts), build(t, moved))
	world.Fail("web1", "wait until shop is healthy")
	if run := world.Apply(); !strings.Contains(run, "wait until shop is healthy again") {
		t.Errorf("web1 has not rolled back:\n%s", run)
	}
	world.Apply()
	if left := world.Check(); left != "" {
		t.Errorf("the next run has left:\n%s", left)
	}
}

func TestDatabaseRestartsBeforeItIsUsed(t *testing.T) {
	before, _, _ := strings.Cut(simulate(t).Apply(), "postgresql role shop")
	if !strings.Contains(before, "handler restart postgresql") {
		t.Errorf("the role comes before the restart:\n%s", before)
	}
}
