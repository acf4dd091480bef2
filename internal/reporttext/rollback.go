package reporttext

import (
	"slices"

	"github.com/hrun-dev/hrun/runner/report"
)

// Rollbacks returns a line for each outcome that the rollbacks of a run have had, the worst one
// last. The summary may be nil.
func Rollbacks(s *report.Summary) (lines []string) {
	if s == nil {
		return nil
	}
	add := func(outcome report.Rollback, words string) {
		if hosts := hostsWith(s, outcome); hosts != nil {
			lines = append(lines, Line(Hosts(hosts)+": "+words))
		}
	}
	add(report.RollbackHealthy, "rolled back, and healthy again.")
	add(report.RollbackDone, "rolled back; health unknown.")
	add(report.RollbackFailed, "the rollback failed too.")
	return lines
}

func hostsWith(s *report.Summary, outcomes ...report.Rollback) (hosts []string) {
	for name, c := range s.Hosts {
		if slices.Contains(outcomes, c.Rollback) {
			hosts = append(hosts, name)
		}
	}
	slices.Sort(hosts)
	return hosts
}
