package interp

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// A task that waits may still change the host:
//
//	- {command: ./version, register: version}
//	- copy: {src: app.jar, dest: "/opt/app/{{ version.stdout }}.jar"}
//
// If it could alter anything, all later tasks would have to wait too. So its module runs on a host that only
// collects tasks, with a wildcard for each part of an argument that is not known. Here the forecast learns
// that /opt/app/*.jar is unknown, and all else stays known. A prediction may be too wide, but must not be too narrow.

// prediction tells the forecast what a call of a check may alter, although it has no plan.
type prediction struct {
	call *call

	// quiet is a copy of the call that has done nothing yet. Its templates warn of nothing, and run
	// no lookup with effects, since the run may never get here.
	quiet *call
}

func predict(c *call) prediction {
	quiet := *c
	quiet.attemptState = attemptState{asLoginUser: c.asLoginUser}
	quiet.view = c.quietView()
	return prediction{call: c, quiet: &quiet}
}

// remainingEffects declares what a waiting call may alter, besides the steps that it has done. It
// reports whether that includes a command.
func (p prediction) remainingEffects() (opaque bool) {
	c := p.call
	if s := c.typedStep(); s != nil {
		return c.stepsReached == 0 && p.task(s.Task, false, false)
	}
	if c.isGoInclude(c.task) {
		return false
	}
	k := keyword.Evaluator{View: p.quiet.view}
	action := k.Title(c.task.Action, c.task.Place)
	m := c.run.modules[project.ShortName(action)]
	if c.bridged != nil || c.bridges(action) {
		all, _ := p.arguments(module.Module{Names: []string{project.ShortName(action)}})
		p.noteLocalWork(action, all)
		return p.bridged(action, all, false)
	}
	if m.Run == nil {
		return false
	}
	all, known := p.arguments(m)
	p.noteLocalWork(action, all)
	var steps []module.Collected
	for _, given := range []*jinja.Dict{all, known} { // a wildcard may not be a valid argument
		if args, err := m.Bind(given); err == nil && len(steps) == 0 {
			steps = p.collect(m, args)
		}
	}
	alters := func(s module.Collected) bool {
		e, _ := effects.Of(s.Task, "")
		return len(e.Alters) > 0
	}
	dest, _ := all.Lookup(m.Dest)
	switch name, _ := dest.(string); {
	case slices.ContainsFunc(steps, alters):
	case name != "":
		return p.task(program.Declaration{Alters: effects.Tree.Of(name)}, false, false)
	case len(steps) == 0 && c.stepCount == 0:
		return p.task(program.Declaration{Alters: effects.Path.All()}, false, false)
	}
	for _, s := range steps[min(c.stepsReached, len(steps)):] {
		opaque = p.task(s.Task, s.Local, false) || opaque
	}
	return opaque
}

// task declares the effects of a task, on the control node if local is set. Certain says that it will run.
func (p prediction) task(t tasks.Task, local, certain bool) (opaque bool) {
	c := p.call
	k := keyword.Evaluator{View: p.quiet.view}
	s := &program.Step{
		ID: c.id, Title: c.title(), Site: new(c.site()), Task: t,
		Harmless: keyword.IsFalse(c.task.ChangedWhen), DryRun: k.Bool(c.scope.keywords.CheckMode, false),
	}
	switch l, err := p.quiet.connection(); {
	case local:
		s.On = &c.run.options.Localhost
	case err != nil && c.scope.keywords.DelegateTo != nil: // it is not known where
		s.Task = program.Declaration{Alters: effects.Path.All()}
	case err == nil && (l.Host.Name != c.host || l.Host.Connection.Kind == inventory.Local):
		s.On = &l.Host
	}
	return c.driver.DeclareEffects(s, certain)
}

// bridged takes a module that hrun does not know for a command that names its arguments.
func (p prediction) bridged(action string, given *jinja.Dict, certain bool) (opaque bool) {
	if strings.HasSuffix(action, "_facts") || strings.HasSuffix(action, "_info") {
		return false
	}
	return p.task(program.Declaration{Alters: append(effects.Mentioned.Of(pathsIn(given)...), effects.Anything.All()...)}, false, certain)
}

// pathsIn returns the arguments by which modules usually name what they work on, if they are absolute paths.
func pathsIn(given *jinja.Dict) (paths []string) {
	for _, name := range []string{"path", "dest", "name"} {
		v, _ := given.Lookup(name)
		if text, ok := v.(string); ok && path.IsAbs(text) {
			paths = append(paths, text)
		}
	}
	return paths
}

// arguments returns the arguments with wildcards, and those that need none.
func (p prediction) arguments(m module.Module) (all, known *jinja.Dict) {
	c := p.quiet
	all = &jinja.Dict{}
	known = &jinja.Dict{}
	for _, args := range slices.Concat(c.defaults(&keyword.Evaluator{View: c.view}, m), c.task.Args) {
		if args.Kind != value.Mapping {
			(&keyword.Evaluator{View: c.view}).MergeArguments(known, args, nil)
		}
		for _, e := range args.Pairs {
			k := keyword.Evaluator{View: c.view}
			k.MergeArguments(known, value.Node{Kind: value.Mapping, Place: args.Place, Pairs: []value.Entry{e}}, nil)
			all.Delete(e.Key)
			if k.Err != nil {
				all.Set(e.Key, withWildcards(c.view, e.Value))
			}
		}
	}
	return withLocals(all, known), known
}

var substitution = lazyregexp.New(`(?s)\{\{.*?\}\}`)

// withWildcards evaluates as much of a value as is known.
func withWildcards(view *vars.View, n value.Node) any {
	if v, err := view.Value(n); err == nil {
		return v
	}
	if n.Kind == value.List {
		items := make([]any, len(n.Items))
		for i, item := range n.Items {
			items[i] = withWildcards(view, item)
		}
		return items
	}
	text, _, statement := strings.Cut(n.Text, "{%")
	text = substitution().ReplaceAllStringFunc(text, func(part string) string {
		known, err := view.Text(value.Node{Place: n.Place, Kind: value.Text, Text: part})
		if err != nil {
			return effects.Wildcard
		}
		return known
	})
	if statement || text == "" {
		text += effects.Wildcard
	}
	return text
}

// collect returns the tasks that a module asks for if each of them is planned. If the module panics,
// the call is taken for one that declares nothing, so no later result is certain.
func (p prediction) collect(m module.Module, args *module.Args) []module.Collected {
	c := new(*p.quiet) // the module starts afresh, and may reroute its call
	c.asLoginUser = false
	steps, err := m.Collect(&host{call: c, args: args}, args)
	if err != nil { // it is not shown, since it may quote a value of a task with no_log
		c.run.warn(c.task.Place.String() + ": because of a bug in hrun, the check cannot tell what " + m.Names[0] + " will alter")
		p.task(program.Declaration{Alters: effects.Undeclared.Of(m.Names[0])}, false, false)
	}
	return steps
}
