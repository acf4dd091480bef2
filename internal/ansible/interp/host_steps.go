package interp

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// stepBuilder turns the tasks that a module asks for at once into steps for the engine.
type stepBuilder struct {
	host *host
	to   *target
	keys keyword.Evaluator // the call's, with the first error among them

	// What the steps have in common:
	template       program.Step
	ordering       program.Ordering
	exports        sh.Script // sets the task's environment
	noForeignLinks bool      // the links of other users are refused
	playbookDir    string    // absolute
}

// steps returns the tasks with the keywords of the call.
func (h *host) steps(to *target, ts []tasks.Task) (steps []*program.Step, err error) {
	b := stepBuilder{host: h, to: to, keys: keyword.Evaluator{View: h.call.view}}
	b.readLimits()
	b.readOrdering(ts)
	b.readOptions()
	if err := cmp.Or(h.args.Err(), b.keys.Err); err != nil {
		return nil, invalidError{err}
	}
	b.addHandlerRecords()
	b.playbookDir, err = filepath.Abs(h.call.tree.Dir)
	if err != nil {
		return nil, err
	}
	if to.local && h.request != nil && h.request.Async > 0 {
		h.call.run.reader.Writing() // the job goes on in the background
	}
	for _, t := range ts {
		if v, ok := t.(interface{ Validate() error }); ok {
			if err := v.Validate(); err != nil {
				return nil, err
			}
		}
		steps = append(steps, b.step(t))
		h.call.stepCount++
	}
	return steps, nil
}

// readLimits starts the template with where the steps run, and what they may do there.
func (b *stepBuilder) readLimits() {
	c := b.host.call
	k := &b.keys
	own := &c.scope.keywords
	b.template = program.Step{
		On: b.to.on, Exclusive: b.to.on != nil, User: b.to.login.Become.User, Login: &b.to.login,
		Hidden: c.hasNoLog(), Source: c.source,
		Harmless: keyword.IsFalse(c.task.ChangedWhen),
		DryRun:   k.Bool(own.CheckMode, false),
		Timeout:  cmp.Or(k.Seconds(own.Timeout, 0), b.host.limit),
		Optional: b.to.on != nil && k.Bool(own.IgnoreUnreachable, false),
	}
}

// readOrdering finds out whether the steps may join a chain, and go ahead of other hosts.
func (b *stepBuilder) readOrdering(ts []tasks.Task) {
	h := b.host
	c := h.call
	b.ordering.RemovesRecords = c.scope.lastRun.removedBy(c)
	b.ordering.Settles = c.scope.lastRun.settledBy(c)
	b.ordering.Job = isPolled(c)
	b.ordering.ResultUsed = resultIsUsed(c)
	if c.isCertain() {
		b.ordering.DependsOn = causesOf(c)
	}
	isWholeCall := c.stepCount == 0 && h.request != nil && h.request.Sole
	if editor, ok := soleEditor(ts); ok && isWholeCall {
		b.ordering.Edit = editor.Edit
		c.isEdit = true
	}
	if c.isReadOnlyCommand(ts) {
		b.ordering.ReadOnlyCommand = true
		b.ordering.Relookahead = c.speculateFromStart
	}
	if c.hasOtherHosts() {
		b.ordering.Position = c.placeOf(c.scope)
		b.ordering.Free = c.free
		b.ordering.Lockstep = c.maxFailPercentage != nil
	}
	b.template.Chains = c.canJoinChain()
}

// readOptions evaluates the other keywords, and the environment.
func (b *stepBuilder) readOptions() {
	c := b.host.call
	k := &b.keys
	b.template.Handles = c.scope.handler
	b.template.ReadOnly = c.declaredReadOnly(k, c.run.modules[c.task.Module])
	b.template.Terse = !k.Bool(c.scope.keywords.Diff, true)
	b.template.Undecided = !keyword.IsConstant(c.task.ChangedWhen)
	k.CheckTimeout(c.scope.keywords.Timeout)
	b.exports = b.host.exports(k)
	b.noForeignLinks = b.host.refusesForeignLinks(k)
}

// addHandlerRecords has each step record the call's handlers as pending before it changes the host.
func (b *stepBuilder) addHandlerRecords() {
	c := b.host.call
	if b.template.Harmless || b.template.DryRun {
		return
	}
	for _, i := range c.notifier.handlers {
		n := c.notifier.notification(c, i)
		b.template.Notify = append(b.template.Notify, c.notifier.record(c, i, n).Marker())
		// A lookahead would write another record if that varies. With become, it would be written before the chain starts.
		if n.varies || b.to.login.Become.Enabled {
			b.template.Chains = false
		}
	}
}

// step returns the call's next step.
func (b *stepBuilder) step(t tasks.Task) *program.Step {
	c := b.host.call
	s := b.template
	s.Task = b.wrap(t)
	s.ID = c.id
	switch {
	case c.bridged != nil: // a saved plan approves all its scripts or none, so they share an ID
		s.Bridged = true
		s.Source = c.bridged.Digest
	case c.stepCount > 0:
		s.ID = fmt.Sprintf("%s[#%d]", c.id, c.stepCount)
	}
	s.Title = c.task.Action
	if c.isCertain() { // no other step is shown
		s.Title = c.title()
		s.Site = new(c.site())
	}
	if similar, ok := t.(module.Similar); ok {
		s.Similar = b.wrap(similar.Similar())
	}
	s.Probing = b.host.probing(t)
	ordering := b.ordering
	c.mode().order(c, t, &ordering)
	s.SetOrdering(ordering)
	if g, ok := t.(module.Guarded); ok {
		s.Guarded = g.Guarded()
	}
	return &s
}

// wrap returns a task whose scripts start with the call's environment. Saved plans hold the wrappers' types.
func (b *stepBuilder) wrap(t tasks.Task) tasks.Task {
	if b.to.local { // Ansible works in the playbook's directory there
		there := inDirectory{inEnvironment{t, "hrun_login=" + sh.Word(b.playbookDir) + "\n"}}
		if b.host.call.run.book.Applied().Earlier {
			t = there
		} else {
			t = onControlNode{there, t}
		}
	}
	if b.noForeignLinks { // a question has no answer if a link is on the way
		t = inDirectory{inEnvironment{t, hostfile.RefuseForeignLinks}}
	}
	if b.exports != "" {
		t = inEnvironment{t, b.exports}
	}
	return t
}

func soleEditor(ts []tasks.Task) (e module.Editor, ok bool) {
	if len(ts) == 1 {
		e, ok = ts[0].(module.Editor)
	}
	return e, ok
}
