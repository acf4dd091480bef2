package playbook

import (
	"cmp"
	"encoding/json"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/program"
)

// simulate is [program.Call.Run] for a simulated host, given what the test has set as the result.
func simulate(s interp.StandIn, d program.Driver, of *program.Step, output string) (r program.Result, known bool, err error) {
	o, err := d.Do(&program.Step{ID: of.ID, Title: of.Title, Task: s, On: of.On, Exclusive: of.Exclusive, Attempts: of.Attempts}, nil)
	v := program.Verdict{ID: of.ID, Title: of.Title, Changed: o.Changed}
	switch e := err.(type) {
	case nil:
	case *program.Failure:
		v.Err = e.Err
	case *program.Waiting:
		v.Waits = e
	default:
		return r, false, err
	}
	var result struct{ RC int }
	_ = json.Unmarshal([]byte(output), &result) // the recipe notices what is not JSON
	return program.Result{Status: cmp.Or(result.RC, o.Status), Stdout: cmp.Or(output, "{}")}, !o.Planned, d.Report(v)
}
