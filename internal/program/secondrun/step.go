package secondrun

import (
	"path"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// step is a task that manages files.
type step struct {
	task     tasks.Task
	position int
	files    []effect.Resource // that it alters; the first is its own path
	modeled  bool
}

// stepsOf returns the tasks that manage files. A script does not count, since it only may alter those that it names.
func stepsOf(list []tasks.Task) (steps []*step) {
	for i, t := range list {
		if t == nil {
			continue
		}
		e, complete := effect.Of(t, "")
		if !complete || effect.Altering(e, false) == effect.Network {
			continue
		}
		model, _ := effect.ModelOf(e)
		s := &step{task: t, position: i, modeled: model != nil}
		for _, r := range e.Alters {
			if (r.Kind == effect.Path || r.Kind == effect.Tree) && path.IsAbs(r.Name) {
				s.files = append(s.files, effect.Resource{Kind: r.Kind, Name: path.Clean(r.Name)})
			}
		}
		if len(s.files) > 0 {
			steps = append(steps, s)
		}
	}
	return steps
}

// overlapping returns the steps that share a file with another, going by names. Most recipes have none, and so
// cost little.
func overlapping(steps []*step) []*step {
	paths, trees := map[string][]*step{}, map[string][]*step{}
	for _, s := range steps {
		for _, r := range s.files {
			paths[r.Name] = append(paths[r.Name], s)
			if r.Kind == effect.Tree {
				trees[r.Name] = append(trees[r.Name], s)
			}
		}
	}
	shares := map[*step]bool{}
	for name, users := range paths {
		for dir := path.Dir(name); dir != "/"; dir = path.Dir(dir) {
			users = append(users, trees[dir]...)
		}
		if slices.ContainsFunc(users, func(s *step) bool { return s != users[0] }) {
			for _, s := range users {
				shares[s] = true
			}
		}
	}
	return slices.DeleteFunc(steps, func(s *step) bool { return !shares[s] })
}

func (s *step) title() string { return strconv.Itoa(s.position) }

func (s *step) path() string { return s.files[0].Name }

func (s *step) sample() (before, after string) {
	if sampler, ok := s.task.(tasks.Sampler); ok {
		return sampler.Sample()
	}
	return "", ""
}

func (s *step) effects(got string) effect.Effects {
	e, _ := effect.Of(s.task, got)
	return e
}

// creates reports whether the task starts by creating something on a new host.
func (s *step) creates() bool {
	if _, ok := s.task.(tasks.Sampler); !ok {
		return false
	}
	before, _ := s.sample()
	change, err := s.task.Plan(before)
	return err == nil && !change.Empty() && change.Steps[0].Operation() == tasks.Create
}
