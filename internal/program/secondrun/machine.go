package secondrun

import (
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/forecast"
)

// machine is a blank machine, with the changes of the steps that were applied to it.
type machine struct {
	changes *forecast.Forecast
	disk    *forecast.Disk
	opaque  map[*step]bool  // all that is known of their result is that their path exists
	madeUp  map[string]bool // paths whose kind and content are a guess
	spent   *int            // see [budget]
}

func newMachine(steps []*step, spent *int) machine {
	var named []effect.Resource
	for _, s := range steps {
		accounts := slices.DeleteFunc(slices.Clone(s.effects("").Reads), func(r effect.Resource) bool { return r.Kind != effect.User && r.Kind != effect.Group })
		named = append(append(named, s.files[0]), accounts...)
	}
	return machine{forecast.New(&forecast.Machine{}), forecast.Blank(named), map[*step]bool{}, map[string]bool{}, spent}
}

func (m machine) view(s *step) *forecast.View { return m.changes.For(s.title(), m.disk) }

// run applies all steps.
func (m machine) run(steps []*step) {
	for _, s := range steps {
		m.apply(s)
	}
}

// apply makes as much of the step's change as is known.
func (m machine) apply(s *step) {
	err := m.applyModel(s)
	if err == nil {
		return
	}
	view := m.view(s)
	switch {
	case m.lacksDirectory(s): // the task fails, and changes nothing
		return
	case m.lacks(s) && s.creates():
		err = m.create(s, effect.Content{})
		m.opaque[s] = err == nil
	case !s.modeled || m.opaque[s]:
		return
	case m.lacks(s) && view.Cause(s.files[:1]) == "": // it edits a file that hosts already have
		err = m.applyToEmptyFile(s)
	}
	if err != nil && s.modeled {
		view.Record(forecast.Change{Effects: effect.Effects{Alters: s.files}}) // its files are unknown from now on
	}
}

func (m machine) applyToEmptyFile(s *step) error {
	err := m.create(s, effect.Text(""))
	if err != nil {
		return err
	}
	return m.applyModel(s)
}

func (m machine) applyModel(s *step) error {
	before, _ := s.sample()
	got, err := m.predict(s, before)
	if err != nil {
		return err
	}
	model, _ := effect.ModelOf(s.effects(got))
	if model == nil {
		return effect.ErrUnpredictable
	}
	return model.Apply(got, m.view(s))
}

// create puts a directory, or a file with that content, at the step's path. Its real owner is not known, so it
// gets that of its directory, which conflicts with no task that gives a whole tree one owner.
func (m machine) create(s *step, c effect.Content) error {
	view := m.view(s)
	dir, err := view.Stat(path.Dir(s.path()))
	if err != nil {
		return err
	}
	m.madeUp[s.path()] = true
	a := effect.Attributes{Mode: 0o644, Owner: dir.User, Group: dir.Group}
	if s.files[0].Kind == effect.Tree {
		a.Mode = 0o755
		return view.Mkdir(s.path(), a)
	}
	return view.Write(s.path(), c, a)
}

// state says how a machine compares with what a task describes.
type state int

const (
	unknown state = iota
	inSync
	different // or the task cannot be planned
)

// test returns what the probe of a step that has run prints now, and what follows from that.
func (m machine) test(s *step) (output string, _ state) {
	before, after := s.sample()
	switch {
	case m.opaque[s] && m.lacks(s):
		return before, different
	case m.opaque[s]:
		return after, inSync
	}
	output, err := m.predict(s, after)
	if err != nil {
		return "", unknown
	}
	change, err := s.task.Plan(output)
	if err != nil || !change.Empty() {
		return output, different
	}
	return output, inSync
}

func (m machine) differs(s *step) bool {
	_, state := m.test(s)
	return state == different
}

// predict returns what the step's probe prints. A model takes all that it does not cover from the sample.
func (m machine) predict(s *step, sample string) (string, error) {
	model, _ := effect.ModelOf(s.effects(sample))
	if model == nil || *m.spent > budget {
		return "", effect.ErrUnpredictable
	}
	output, err := model.Predict(sample, m.view(s))
	*m.spent += 1 + len(output)/1024
	return output, err
}

// lacks reports whether the step's own path is absent.
func (m machine) lacks(s *step) bool {
	f, err := m.view(s).Lstat(s.path())
	return err == nil && f.Type == effect.Absent
}

func (m machine) lacksDirectory(s *step) bool {
	f, err := m.view(s).Lstat(s.path())
	return err == nil && f.Orphan
}
