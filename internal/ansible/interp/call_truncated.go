package interp

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
)

var errTruncated = errors.New("the task has printed more than 16 MiB, which is all that hrun keeps; write the output to a file, and fetch that")

// readsResult reports whether the playbook can see the call's result.
func (c *call) readsResult() bool {
	t := c.task
	return t.Register != nil || len(t.Until) > 0 || !keyword.IsConstant(t.ChangedWhen) || !keyword.IsConstant(t.FailedWhen)
}

// refuseTruncated fails a call whose output was too long, so that no playbook takes a part for all of it.
// Only a command whose result nothing reads can do without the rest.
func (c *call) refuseTruncated(o module.Outcome, err error) (module.Outcome, error) {
	switch command := c.run.modules[c.task.Module].Command && c.bridged == nil; {
	case command && !c.readsResult():
		c.warn("the command has printed more than 16 MiB, and the rest is not shown")
		return o, err
	case !command && err != nil:
		return o, err
	}
	return module.Outcome{Changed: o.Changed}, invalidError{errTruncated}
}
