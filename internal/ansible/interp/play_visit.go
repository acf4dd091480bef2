package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
)

// Package walk finds the tasks of a play before they run. This file gives each a [scope], with which
// the interpreter can evaluate its templates.

// foundTask is a task that a play may run, as it is known before the run.
type foundTask struct {
	task     *project.Task
	scope    *scope // with the task's own keywords
	selected bool   // the run's tags may select it
	opaque   bool   // it includes something that cannot be read yet; an earlier task may write that
}

// staticWalker returns a walker for the play as the run has it, with its tags and its parameters.
func (p *Play) staticWalker(loader *project.Loader) walk.Walker {
	return walk.Walker{Loader: loader, Selects: p.selects, Params: p.params, EveryUse: true}
}

// forEachTask visits the play's tasks and handlers, and those of the includes with constant names.
func (p *Play) forEachTask(loader *project.Loader, visit func(foundTask)) {
	top := p.scope()
	p.staticWalker(loader).Walk(p.tree, func(v walk.Visit) { visit(p.found(v, top)) })
}

// forEachWithin is like forEachTask for one task, and all that it contains or includes.
func (p *Play) forEachWithin(t *project.Task, outer *scope, visit func(foundTask)) {
	p.staticWalker(p.run.quietLoader(nil)).WalkTask(p.tree, t, outer.forWalk(), func(v walk.Visit) { visit(p.found(v, outer)) })
}

// forWalk returns the scope as package walk has it.
func (sc *scope) forWalk() walk.Scope {
	return walk.Scope{
		Inherited: sc.keywords, Roles: sc.roles, BlockVars: sc.vars, Params: sc.params,
		Includes: sc.followedIncludes, Handler: sc.handler,
	}
}

// found converts a visit. Start is the scope at which its walk has begun.
func (p *Play) found(v walk.Visit, start *scope) foundTask {
	sc := *start
	sc.keywords = v.Inherited
	sc.roles = v.Roles
	sc.vars = v.BlockVars
	sc.params = v.Params
	sc.followedIncludes = v.Includes
	sc.handler = v.Handler
	sc.enterStep(&v.Keywords)
	return foundTask{task: v.Task, scope: &sc, selected: v.Selected, opaque: v.Opaque || p.isGoInclude(v.Task)}
}
