package report

// Drift is what a check has found out about its hosts as a whole.
type Drift string

// The findings of a check.
const (
	InSync       Drift = "in_sync" // every task that can report a change was checked, and none would
	Drifted      Drift = "drifted" // a change is planned
	DriftUnknown Drift = "unknown" // none is planned, but a task is waiting or has failed, a handler is pending, or such a task or a host was not checked
)

// Drift returns the finding of a check, and "" for any other run.
func (s Summary) Drift() Drift {
	if !s.Check {
		return ""
	}
	unknown := s.Failed || s.Interrupted || len(s.Hosts) == 0
	for _, c := range s.Hosts {
		if c.Planned > 0 {
			return Drifted
		}
		unknown = unknown || c.Waiting+c.Failed > 0 || c.Unchecked > c.Harmless || c.Unreachable
	}
	if unknown {
		return DriftUnknown
	}
	return InSync
}
