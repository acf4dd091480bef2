package playbook

import (
	"cmp"
	"errors"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// In a role that a playbook has called, [Task], [Handler] and [Call] need no interpreter of their own. They
// only hand their YAML to the play.

// hosting returns nil unless a playbook has called the host's role.
func hosting(h *recipes.Host) *building {
	if program.PlayOf(h) == nil {
		return nil
	}
	return buildingOf(program.PlayOf(h).Context())
}

func (b *building) read(h *recipes.Host, at source) (*interp.GoYAML, error) {
	type parsed struct {
		node value.Node
		err  error
	}
	got := program.PerBuild(b.role.outer.Context(), at, func() (got parsed) {
		got.node, got.err = at.parse(program.PlayOf(h), project.NewLoader(project.Options{}))
		return got
	})
	if got.err != nil {
		return nil, got.err
	}
	included, err := b.arrival.Read(got.node, at.handler)
	return &interp.GoYAML{Included: included}, err
}

func (b *building) flow(title string, y *interp.GoYAML, data ...any) program.Flow {
	call := &program.Call{Data: data}
	b.written[call] = y
	return program.Flow{Name: title, Call: call}
}

func (b *building) task(h *recipes.Host, at source, values []vars.Struct) (program.Flow, error) {
	y, err := b.read(h, at)
	if err == nil {
		y.Vars, err = at.rank(h, values)
	}
	if err != nil {
		return program.Flow{}, err
	}
	t := y.Tasks[0]
	return b.flow(cmp.Or(t.Name, t.Action, "block"), y, at.text, y.Vars), nil
}

// call takes a module call whose arguments are evaluated.
func (b *building) call(s interp.Invocation, own ansible.Ranked) program.Flow {
	t := &project.Task{Action: s.Action, Module: project.ShortName(s.Action), Args: []value.Node{s.Args}}
	t.Place, t.Name = s.Place, titleOf(s)
	return b.flow(t.Name, &interp.GoYAML{Included: &project.Included{Tasks: []*project.Task{t}}, Vars: own, Output: true}, s.Args)
}

// yamlHandler is the action of a handler in YAML. Two are equal if their text is.
type yamlHandler struct{ text string }

func (yamlHandler) Do() sh.Script   { return program.PlaybookHandler{}.Do() }
func (yamlHandler) Paid() sh.Script { return "" }
func (yamlHandler) InYAML()         {}

func (b *building) handler(h *recipes.Host, at source, values []vars.Struct) *recipes.Handler {
	y, err := b.read(h, at)
	switch {
	case err != nil:
	case y.Tasks[0].Block != nil:
		err = y.Tasks[0].Place.Errorf("a handler cannot be a block or an import; use include_tasks")
	case program.Built(program.PlayOf(h).Context()):
		err = errors.New("declare handlers outside After, so that the next run finds them after a crash")
	}
	if err != nil {
		addError(h, err)
		return h.Handler("handler in YAML", program.PlaybookHandler{})
	}
	action := yamlHandler{at.text}
	b.written[action] = y
	variables := at.handlerVariables(h, y.Tasks[0], values)
	b.atEnd = append(b.atEnd, func() {
		y.Vars, err = variables()
		if err != nil {
			addError(h, err)
		}
	})
	return h.Handler(y.HandlerName(), action)
}

// yamlOf returns the YAML that a step or a handler stands for, or nil.
func (b *building) yamlOf(s *program.Step) *interp.GoYAML {
	if s.Flow != nil {
		return b.written[s.Flow.Call]
	} else if action, ok := s.Marker.Action.(yamlHandler); ok {
		return b.written[action]
	}
	return nil
}
