package interp

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// dispatch runs the call's module once, by whichever means it needs: as a step of a Go role, as a
// stand-in on a simulated host, in ansible-core, or natively.
func (c *call) dispatch() (module.Result, error) {
	if err := cmp.Or(c.refusal(), c.inRecipe.refusal(c.task, c.scope)); err != nil {
		return nil, invalidError{unmet.Mark(err)}
	}
	result, isGo, err := c.dispatchGo()
	if isGo {
		return result, err
	}
	k := keyword.Evaluator{View: c.view}
	action := k.Title(c.task.Action, c.task.Place)
	name := project.ShortName(action)
	switch {
	case c.inRecipe.simulates() && c.run.actions[name].run == nil:
		return c.simulate(action)
	case c.gathersOtherwise():
		return newBridgedCall(c, "gather_facts", nil).run()
	case c.bridges(action):
		return newBridgedCall(c, action, nil).run()
	}
	native := &nativeCall{call: c, keys: k, written: action, module: c.run.modules[name], action: c.run.actions[name]}
	return native.run()
}

// nativeCall is one attempt of a call whose module or action hrun implements. It may still turn out
// to need ansible-core, for an argument or a case that hrun lacks.
type nativeCall struct {
	call    *call
	keys    keyword.Evaluator // the call's, with the first error among them
	written string            // the module's name as the task has it
	module  module.Module
	action  action // zero for a module that works on a host

	given    *jinja.Dict   // the evaluated arguments
	async    time.Duration // the limit of a background job, or 0
	poll     float64       // seconds between the polls of that job; 0 leaves it running
	checking bool          // the run is a check
	readOnly bool          // a check may run its command
}

func (n *nativeCall) isAction() bool { return n.action.run != nil }

// run evaluates the arguments, binds them to the module's parameters, and runs the module.
func (n *nativeCall) run() (module.Result, error) {
	c := n.call
	err := n.evaluate()
	if err != nil {
		return nil, err
	}
	args, err := n.action.bind(n.module, n.given)
	if err != nil {
		return n.bridgeOrRefuse(err)
	}
	n.concealSecrets(args)
	err = args.Err()
	if err != nil {
		return n.bridgeIfUnsupported(nil, err)
	}
	if n.wasPlannedAsBridged(args) {
		return n.bridged().run()
	}
	n.warnOfIgnored(args)

	request := n.request(args)
	_, runsInBackground := n.module.Param(module.Background)
	isDetached := n.async > 0 && n.poll == 0
	var result module.Result
	switch {
	case request.DryRun && n.module.SkipsDryRun:
		result = module.Result{"skipped": true, "msg": n.module.Names[0] + " does not run in check mode"}
	case n.isAction():
		result, err = n.action.run(c, args, n.given)
	case isDetached && !runsInBackground:
		return n.bridged().startJob()
	case isDetached:
		request.Async = n.async
		result, err = n.module.Run(request)
	default:
		result, err = n.module.Run(request)
	}
	c.ranInCheck = request.Ran
	if args.Err() != nil { // the module has read an invalid argument
		return n.bridgeIfUnsupported(nil, args.Err())
	}
	return n.bridgeIfUnsupported(result, err)
}

// evaluate evaluates the arguments, and the keywords that say how the module runs.
func (n *nativeCall) evaluate() error {
	c := n.call
	k := &n.keys
	n.given = c.arguments(k, n.module, n.action.raw)
	n.async = k.Seconds(c.task.Async, 0)
	n.poll = k.Number(c.task.Poll, module.DefaultPoll)
	n.checking = c.driver != nil && c.driver.Check()
	n.readOnly = n.checking && c.declaredReadOnly(k, n.module)
	if k.Err != nil {
		if !n.isAction() && isUnknown(k.Err) && c.mode().passesUnknown() {
			c.speculateModule(n.module)
		}
		return invalidError{k.Err}
	}
	n.given = c.tolerateEmpty(n.module, n.given)
	if n.module.Command {
		c.commandLine = commandLine(n.given)
	}
	return nil
}

// bridgeOrRefuse deals with arguments that hrun's module does not have. Ansible's may.
func (n *nativeCall) bridgeOrRefuse(why error) (module.Result, error) {
	c := n.call
	if n.module.Run == nil {
		return nil, invalidError{why}
	}
	argument, isUnknown := n.bridged().unknownArgument(n.module)
	if !isUnknown {
		return n.bridged().run()
	}
	return nil, invalidError{c.run.bridge.Advise(c.run.bridge.Recipient(n.written, argument), c.task.Collections, why)}
}

// bridgeIfUnsupported passes on what the module has returned, unless that says that hrun cannot handle the case.
func (n *nativeCall) bridgeIfUnsupported(result module.Result, err error) (module.Result, error) {
	if module.IsUnsupported(err) && !n.isAction() {
		return n.bridged().takeOver(err)
	}
	return result, err
}

func (n *nativeCall) concealSecrets(args *module.Args) {
	for _, p := range n.module.Params {
		if p.Secret && args.String(p.Name) != "" {
			n.call.run.conceal(args.String(p.Name))
		}
	}
}

func (n *nativeCall) warnOfIgnored(args *module.Args) {
	for _, p := range n.module.Params {
		if p.NoEffect && args.Has(p.Name) {
			n.call.notice(warning.IgnoredSetting.Labelf("the argument %s of %s has no effect in hrun", p.Name, n.module.Names[0]))
		}
	}
}

// request returns what the module is called with.
func (n *nativeCall) request(args *module.Args) *module.Call {
	c := n.call
	k := &n.keys
	h := &host{call: c, args: args, given: n.given, limit: module.JobLimit(n.async, n.poll), readOnly: n.readOnly}
	request := &module.Call{Host: h, Args: args, Name: project.ShortName(n.written), ReadOnly: n.readOnly}
	h.request = request
	if c.ahead != nil {
		request.Expect = h.probeAhead
	}
	request.Diff = c.task.Register != nil && k.Bool(c.scope.keywords.Diff, c.run.options.Diff)
	request.Kept = c.readsResult()
	request.ControlNode = c.view.ControlNode()
	request.Portable = c.run.isPortable()
	request.DryRun = k.Bool(c.scope.keywords.CheckMode, false)
	isApply := c.driver != nil && !n.checking
	request.Direct = isApply && !request.DryRun && !c.driver.Reviewed()
	request.PlanAge = c.run.options.PlanAge
	request.Defaults = func(other module.Module) (*jinja.Dict, error) {
		defaults := &jinja.Dict{}
		for _, entry := range c.defaults(k, other) {
			k.MergeArguments(defaults, entry, nil)
		}
		return defaults, k.Err
	}
	return request
}

// declaredReadOnly reports whether the playbook says that the task changes nothing. It takes more
// than changed_when, which often only hides a change.
func (c *call) declaredReadOnly(k *keyword.Evaluator, m module.Module) bool {
	switch {
	case !keyword.IsFalse(c.task.ChangedWhen):
		return false
	case !k.Bool(c.scope.keywords.CheckMode, true):
		return true
	case !m.Command || k.Bool(c.scope.keywords.CheckMode, false):
		return false
	}
	setting, err := c.view.Setting("hrun_check_commands")
	k.Err = cmp.Or(k.Err, err)
	on, _ := module.Bool(setting)
	return on || c.run.options.CheckCommands
}

// bridged returns the same attempt for ansible-core.
func (n *nativeCall) bridged() *bridgedCall { return newBridgedCall(n.call, n.written, n.given) }
