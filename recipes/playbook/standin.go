package playbook

import (
	"cmp"
	"encoding/json"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// standIn is a call of a module on a simulated host, where no module can run.
type standIn struct {
	Title string
	Args  string // in JSON
	Key   string // identifies all that the call is given

	Always, Reads bool
}

func (s standIn) String() string                 { return s.Title }
func (s standIn) Probe() sh.Script               { return ": " + sh.Word(s.Key) }
func (s standIn) Sample() (before, after string) { return "", "called" }

func (s standIn) Plan(got string) (c tasks.Change, err error) {
	if !s.Reads && (s.Always || got == "") {
		c.Steps, c.Always = []tasks.Step{{Field: "arguments", Was: "absent", Want: s.Args, Op: tasks.Run, Do: ":"}}, s.Always
	}
	return c, nil
}

// run is [program.Call.Run], given what the test has set as the result.
func (s standIn) run(d program.Driver, of *program.Step, output string) (r program.Result, known bool, err error) {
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
