package handlerscmd

import (
	"errors"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// visit is a recipe that calls a function for each pending handler of the hosts, in the account that
// has its record. A playbook records a handler in two accounts, and either record makes it run.
type visit struct {
	stage string
	hosts []inventory.Host
	each  func(program.Driver, program.Record) error
}

func (v visit) Build(p *recipes.Play) error {
	hostvisit.Stage(p, v.stage, v.hosts, v.on)
	return nil
}

func (v visit) on(d program.Driver, host inventory.Host) error {
	for i, account := range hostvisit.Accounts(host) {
		// The first round trip in an account lists its records.
		_, err := hostvisit.Read(d, i, account, v.stage, listable{})
		if err != nil {
			return err
		}
		for _, r := range d.Claim(program.Claimant{}, func(program.Record) bool { return true }) {
			if err := v.each(d, r); err != nil {
				return err
			}
		}
	}
	return nil
}

// listable is a task that is in sync if the account's records can be listed, and fails otherwise.
// Any other run treats an unreadable directory as empty.
type listable struct{}

func (listable) String() string                    { return "pending handlers" }
func (listable) Probe() sh.Script                  { return visible }
func (listable) Sample() (before, after string)    { return "", "" }
func (listable) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// visible fails if the permissions of a directory may hide a record.
const visible sh.Script = `for dir in "$hrun_state" "$hrun_state"/owed; do
  if [ -d "$dir" ] && [ ! -x "$dir" ]; then echo "cannot look into $dir" >&2; exit 2; fi
done
if [ -d "$dir" ] && [ ! -r "$dir" ]; then echo "cannot look into $dir" >&2; exit 2; fi
`

// dropping returns the function that removes the records with the names, which are by host.
func dropping(names map[string][]string) func(program.Driver, program.Record) error {
	return func(d program.Driver, r program.Record) error {
		m := program.Marker{Name: r.Name}
		if !slices.Contains(names[d.Host()], m.Label()) {
			return nil
		}
		t := removal{m, path.Dir(r.Path)}
		o, err := d.Do(&program.Step{ID: r.Path, Title: t.String(), Task: t}, nil)
		v := program.Verdict{ID: r.Path, Title: t.String(), Changed: o.Changed}
		if failure, ok := errors.AsType[*program.Failure](err); ok {
			v.Err = failure.Err
		} else if err != nil {
			return err
		}
		return d.Report(v)
	}
}

// removal is a task that removes a marker without doing its work.
type removal struct {
	marker program.Marker
	dir    string
}

func (r removal) String() string { return r.marker.Label() }

func (r removal) Probe() sh.Script {
	return visible + `[ ! -e "$hrun_state"/owed/` + sh.Word(r.marker.File()) + ` ] || echo pending`
}

func (removal) Sample() (before, after string) { return "pending\n", "" }

func (r removal) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		c.Steps = []tasks.Step{{
			Field: "state", Was: "pending", Want: "dropped", Op: tasks.Remove, Do: r.marker.Remove(),
			Summary: tasks.Summary{Planned: "would drop from " + r.dir, Done: "dropped from " + r.dir, Complete: true},
		}}
	}
	return c, nil
}
