package interp

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The keyword environment becomes shell exports, and a wrapper puts them before each script of a task.
//
// Invariant: the probe, the change and its preview all see the same environment.

// exports returns the script that sets the task's environment. It leaves the first error in k.
func (h *host) exports(k *keyword.Evaluator) (script sh.Script) {
	c := h.call
	for _, n := range c.environment() {
		own := keyword.Evaluator{View: k.View}
		pairs := own.Mapping(&n)
		gathersFacts := c.task == c.gather
		if gathersFacts && errors.As(own.Err, new(jinja.Undefined)) { // the variable may refer to those facts
			continue
		}
		for key, v := range pairs.All {
			if v == nil {
				v = "None" // as Python prints it
			}
			if name := own.Print(key); name == "HOME" && h.expandsHomeFirst() {
				continue
			} else if wordscan.IsName(name) {
				script += login.Export(name, own.Print(v))
			} else {
				own.Err = n.Place.Errorf("%q is not the name of an environment variable", name)
			}
		}
		k.Err = cmp.Or(k.Err, own.Err)
	}
	return script
}

// expandsHomeFirst reports whether the call has a path with ~ that Ansible expands before it starts the
// module, and so without the task's environment.
func (h *host) expandsHomeFirst() bool {
	inHome := func(name string) bool { return strings.HasPrefix(h.args.String(name), "~") }
	expands := h.call.run.modules[h.call.task.Module].ExpandsHome
	return h.call.bridged == nil && expands != nil && slices.ContainsFunc(expands(h.args), inHome)
}

// environment returns the call's environment keywords. A mapping is split into one for each variable, so
// that an undefined value does not take the others with it. A template stays whole.
func (c *call) environment() (all []value.Node) {
	for _, n := range c.scope.keywords.Environment {
		if n.Kind != value.Mapping {
			all = append(all, n)
		}
		for _, e := range n.Pairs {
			one := n
			one.Pairs = []value.Entry{e}
			all = append(all, one)
		}
	}
	return all
}

// inEnvironment is a task whose scripts start with some exports. These are kept as saved plans know them,
// and [login.Complete] makes them ready to run.
type inEnvironment struct {
	tasks.Task
	exports sh.Script
}

// Inner returns the task without the exports.
func (e inEnvironment) Inner() tasks.Task { return e.Task }

// Exports returns what the scripts start with.
func (e inEnvironment) Exports() sh.Script { return e.exports }

func (e inEnvironment) Probe() sh.Script {
	if probe := e.Task.Probe(); probe != "" {
		return login.Complete(e.exports) + probe
	}
	return ""
}

func (e inEnvironment) Plan(got string) (tasks.Change, error) {
	c, err := filetree.Plan(e.Task, got)
	c.Steps = extend(nil, c.Steps...)
	exports := login.Complete(e.exports)
	for i := range c.Steps {
		c.Steps[i].Do = exports + c.Steps[i].Do
		if c.Steps[i].Preview != "" {
			c.Steps[i].Preview = exports + c.Steps[i].Preview
		}
	}
	return c, err
}

func (e inEnvironment) Sample() (before, after string) {
	if s, ok := e.Task.(tasks.Sampler); ok {
		return s.Sample()
	}
	return "", ""
}

func (e inEnvironment) Effects(got string) tasks.Effects {
	declared, _ := effects.Of(e.Task, got)
	return effects.After(string(login.Complete(e.exports)), declared)
}

func (e inEnvironment) Secrets() []sh.Secret {
	if s, ok := e.Task.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

// inDirectory is like inEnvironment, but keeps the task's [tasks.Question], the cheaper form of its probe. That
// runs without the prefix, so the prefix must not affect its answer. Another working directory does not, since
// questions are only about absolute paths; see [stepBuilder.wrap] for the other use.
type inDirectory struct{ inEnvironment }

func (d inDirectory) Question() tasks.Question {
	q := tasks.QuestionOf(d.Task)
	q.Probe = d.Probe()
	return q
}
