package pacemaker_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestPurgeWaitsForPacemakerToJoin(t *testing.T) {
	host := taskstest.NewHost(t, "dash", map[string]string{
		"systemctl":    `[ "$1" = is-active ] || echo "$1" >>"$ROOT"/log`,
		"crm_simulate": `echo probed >>"$ROOT"/log`,
		"crm_node":     "echo a", "cibadmin": ":", "corosync-cpgtool": ":", "crm_mon": "exit 102",
	})
	r := host.Run(pacemaker.Purge{Removed: []string{"b"}}.Do() + ` && cat "$ROOT"/log`)
	if r.Stdout != "probed\nstop\nstart\n" {
		t.Errorf("%+v", r)
	}
}
