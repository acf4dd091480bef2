package interp_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/runner/report"
)

// recordings returns the playbooks in ../testdata that are about the language, each with what the real
// Ansible has reported for it. Package ansible runs them all with real shells.
func recordings(t *testing.T, except string) []playbooktest.Case {
	const needShellOrPython = "arguments async details keywords missing narrow_path results results_check_mode scheduling second_run " +
		"settings_tasks until values_current vars_plugins vars_plugins_only vars_plugins_start vault vault_yaml "
	return playbooktest.Load(t, "../testdata", func(c playbooktest.Case) bool {
		isLanguage := c.Area == "language" || c.Area == "variables" && c.Name != "values"
		return isLanguage && !c.Container && !c.Soak && !slices.Contains(strings.Fields(needShellOrPython+except), c.Name)
	})
}

func replay(t *testing.T, cases []playbooktest.Case, adjust func(*lab)) {
	t.Parallel()
	for _, c := range cases {
		t.Run(c.Area+"/"+c.Name, func(t *testing.T) {
			t.Parallel()
			pending := map[string]records{}
			playbooktest.ReplayWith(t, c, func(job playbooktest.Job) ([]report.Event, error) {
				l := &lab{T: t, dir: job.Root, inv: job.Inventory, filter: job.Filter, limit: job.Limit, pending: pending}
				l.sleeps = c.Name == "corners" // it measures a pause
				adjust(l)
				_, err := l.try(applies, job.Recipe)
				return l.events, err
			})
		})
	}
}

func TestPlaybooksDoWhatAnsibleDid(t *testing.T) {
	replay(t, recordings(t, ""), func(*lab) {})
}

func TestNoResultDependsOnWhichHostIsFaster(t *testing.T) {
	replay(t, recordings(t, ""), func(l *lab) { l.reversed = true })
}

func TestPlaybooksMeanTheSameOnWorkers(t *testing.T) {
	const refused = "add_host_rank clear_host_errors delegated_variables delegation meta play_hosts same_task"
	replay(t, recordings(t, refused), func(l *lab) { l.workers = &workers{} })
}
