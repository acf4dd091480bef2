package tasks

// Merger is a task that can be combined with the next one, such as two package
// lists that become one transaction.
//
// A task that embeds such a task, and has its own Probe, Plan, Effects or Secrets,
// is merged only if it also has its own Merge.
type Merger interface {
	// Merge returns a task equivalent to this task followed by next, or false
	// if they cannot be merged. It is only called for adjacent tasks that
	// notify the same handlers.
	Merge(next Task) (Task, bool)
}
