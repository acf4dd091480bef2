package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// startBridgedJob has Ansible's module run a call with poll: 0. hrun's own needs the control node
// for each of its steps, so it cannot be left alone on a host.
func (c *call) startBridgedJob(action string, given *jinja.Dict) (module.Result, error) {
	result, err := c.handOver(action, given, module.NoBackground(action))
	k := keyword.Evaluator{View: c.view}
	if err != nil || c.check == nil || k.Bool(c.scope.keywords.CheckMode, false) {
		return result, err
	}
	// Starting a job always counts as a change, and its ID is not known yet.
	c.changes = true
	c.planned = true
	return module.Result{"changed": true}, nil
}
