package corosync

import (
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// keyNotice warns if the key's task is about to change an existing file.
type keyNotice struct {
	file.Secret
	Warning string
}

func (keyNotice) String() string { return "corosync key" }

// Plan changes nothing, and leaves errors to the key's task.
func (k keyNotice) Plan(got string) (notice tasks.Change, _ error) {
	if c, err := k.Secret.Plan(got); err == nil && !c.Empty() && c.Steps[0].Was != "absent" {
		notice.Warning = warning.CorosyncChange.Label(k.Warning)
	}
	return notice, nil
}

// Effects are none, because the task only warns. Those of the embedded task would make the key's
// own task wait.
func (keyNotice) Effects(string) tasks.Effects { return tasks.Effects{} }

// Sample is a host that already has the key.
func (k keyNotice) Sample() (before, after string) {
	_, after = k.Secret.Sample()
	return after, after
}
