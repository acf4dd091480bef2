package interp_test

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// forecast is a rough one for a check. A step waits if an earlier one may alter a path that it reads,
// and what it finds is provisional after a command.
type forecast struct {
	altered []alteration
	latest  string // the title of the last planned change
	command string // and that of the last planned command
	doubt   string // the command that may falsify the steps since the last verdict
	relied  string // the same for a result that the play has kept
}

type alteration struct {
	effect.Resource
	by string
}

func (f *forecast) cause(r effect.Resource) string {
	for _, a := range f.altered {
		matches, _ := path.Match(strings.ReplaceAll(a.Name, effect.Wildcard, "*"), r.Name)
		isInside := r.Kind == effect.Tree && strings.HasPrefix(a.Name, r.Name+"/")
		if isInside || a.Kind == r.Kind && (matches || a.Name == "") || a.Name != "" && matches {
			return a.by
		}
	}
	return ""
}

func (f *forecast) report(v program.Verdict) {
	if v.Kept && v.Waits == nil {
		f.relied = cmp.Or(f.relied, f.doubt)
	}
	f.doubt = ""
}

func (d *driver) Pending() bool   { return d.Earlier() != "" }
func (d *driver) Earlier() string { return d.host.forecast.latest }

func (d *driver) ProvisionalCause() string {
	return cmp.Or(d.host.forecast.doubt, d.host.forecast.relied)
}

func (d *driver) AlteredLocally(r effect.Resource) string { return d.engine.controlNode.cause(r) }

func (d *driver) DeclareEffects(s *program.Step, _ bool) (opaque bool) {
	d.engine.declared = append(d.engine.declared, s)
	return d.alter(s)
}

func (d *driver) forecastOf(s *program.Step) *forecast {
	if cmp.Or(s.On, &d.host.login).Connection.Kind == inventory.Local {
		return &d.engine.controlNode
	}
	return &d.host.forecast
}

func (d *driver) alter(s *program.Step) (isCommand bool) {
	declared, _ := effect.Of(bare(s.Task), "")
	isCommand = slices.ContainsFunc(declared.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything })
	if s.DryRun || isCommand && s.Harmless {
		return false
	}
	d.host.forecast.latest = s.Title
	f := d.forecastOf(s)
	if isCommand {
		f.command = s.Title
		return true
	}
	for _, r := range declared.Alters {
		f.altered = append(f.altered, alteration{r, s.Title})
	}
	return false
}

// foresee takes the place of a change in a check.
func (d *driver) foresee(s *program.Step, o program.Outcome) error {
	f := d.forecastOf(s)
	declared, _ := effect.Of(bare(s.Task), "")
	for _, r := range declared.Reads {
		if cause := f.cause(r); cause != "" {
			return &program.Waiting{Why: errors.New("it depends on " + cause)}
		}
	}
	if !o.Change.Always {
		d.host.forecast.doubt = f.command
	}
	if o.Changed {
		d.alter(s)
	}
	return nil
}
