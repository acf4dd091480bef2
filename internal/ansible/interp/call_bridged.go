package interp

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
)

// bridgedCall is one attempt of a call whose module runs in ansible-core.
type bridgedCall struct {
	call   *call
	keys   keyword.Evaluator // the call's, with the first error among them
	action string            // the module's name as the task has it
	given  *jinja.Dict       // the arguments; nil until they are evaluated
}

// newBridgedCall takes the call's arguments if they have been evaluated, since a template must not run twice.
func newBridgedCall(c *call, action string, given *jinja.Dict) *bridgedCall {
	return &bridgedCall{call: c, keys: keyword.Evaluator{View: c.view}, action: action, given: given}
}

// run runs the module through the bridge.
func (b *bridgedCall) run() (module.Result, error) {
	c := b.call
	if err := b.available(); err != nil {
		return nil, invalidError{unmet.Mark(err)}
	}
	m := module.Module{Names: []string{project.ShortName(b.action)}, Params: []module.Param{{Name: module.Any}}}
	h := &host{call: c}
	h.args, _ = m.Bind(nil)
	c.endChain()
	if c.ahead != nil {
		return nil, bridge.Expect(h)
	}
	if b.given == nil {
		b.given = c.arguments(&b.keys, m, nil)
	}
	checking := c.driver.Check()
	t, err := b.task(checking)
	if err != nil {
		return nil, err
	}
	c.path = cmp.Or(textAt(b.given, "dest"), textAt(b.given, "path"))
	h.limit = t.Timeout
	c.bridged = &program.Bridged{Digest: b.digest(t)}
	if named := pathsIn(b.given); len(named) > 0 && checking { // its own check cannot see planned changes
		if _, err := h.Do(program.Declaration{Reads: effects.Tree.Of(named...)}); err != nil {
			return nil, err
		}
	}

	if err := admitBridgedSource(c.view, b.given); err != nil {
		return nil, err
	}
	if err := admitLocalWork(c, b.action, b.given, t.Target.Local); err != nil {
		return nil, err
	}

	t.ControlNode = c.view.ControlNode()
	defer t.ControlNode.Writing()() // an action plugin runs there
	result, err := c.run.bridge.Run(c.ctx, t, h, bridgedScope{vars.PluginScope{View: c.view}, c})
	if c.ctx.Err() != nil {
		return nil, fatalError{c.ctx.Err()}
	}
	c.noLog = bridge.TakeNoLog(result)
	if c.noLog {
		c.name = "" // it may show the item
	}
	defineRegistered(c, bridge.TakeVariables(result))
	c.changes = result["changed"] == true
	if t.Diff {
		c.bridged.Steps = bridge.Differences(result)
	}
	if isFatal(err) || isUnknown(err) || unmet.Is(err) {
		return result, err
	}
	isPrediction := t.Check && checking && !b.keys.Bool(c.scope.keywords.CheckMode, false)
	if isPrediction {
		return b.acceptPrediction(t, result, err)
	}
	return result, err
}

// available returns why the bridge cannot run the module, or nil.
func (b *bridgedCall) available() error {
	r := b.call.run
	collections := b.call.task.Collections
	switch err := r.bridge.Available(b.action, collections); {
	case errors.Is(err, plugins.ErrUnknown):
		nearest := spelling.Nearest(project.ShortName(b.action), slices.Sorted(maps.Keys(r.modules)))
		return fmt.Errorf("the module %s is not supported%s", b.action, spelling.Suggestion(nearest))
	case err != nil:
		return fmt.Errorf("the module %s %w", b.action, err)
	case r.vars.Confined() && r.bridge.Standalone(b.action, collections) == "": // Ansible would act on its variables
		return fmt.Errorf("the module %s needs ansible-core: %w", b.action, source.ErrConfined)
	}
	return nil
}

// acceptPrediction takes what the module's own check mode has returned for the plan of the call.
func (b *bridgedCall) acceptPrediction(t bridge.Task, result module.Result, err error) (module.Result, error) {
	c := b.call
	switch {
	case result["skipped"] == true && err == nil:
		return nil, &program.Waiting{Why: errors.New("the module cannot tell in check mode what it would do")}
	case errors.Is(err, bridge.ErrNoPython) && c.driver.Pending():
		return nil, &program.Waiting{Why: fmt.Errorf("%w, so the task fails unless an earlier change installs that", bridge.ErrNoPython)}
	case err != nil && (c.driver.Pending() || c.run.localPending.Load()):
		return nil, c.waitForEarlierChange()
	}
	c.planned = c.changes
	if !c.planned {
		return result, err
	}
	c.mayFailInRun = true
	c.effectsUnknown = predict(c).bridged(b.action, b.given, true)
	if t.Target.Local && !keyword.IsFalse(c.task.ChangedWhen) {
		c.others.setPending(c.walker, &c.run.localPending)
	}
	return result, err
}

// unknownArgument returns an argument that neither hrun's version of a module has, nor Ansible's.
func (b *bridgedCall) unknownArgument(own module.Module) (_ string, found bool) {
	for key := range b.given.All {
		name := fmt.Sprint(key)
		if own.Accepts(name) != nil && !b.call.run.bridge.Documents(b.action, b.call.task.Collections, name) {
			return name, true
		}
	}
	return "", false
}

// takeOver runs a call that hrun's own module has turned out not to support.
func (b *bridgedCall) takeOver(why error) (module.Result, error) {
	c := b.call
	if c.changes { // Ansible's module would report only the rest of the change
		return nil, invalidError{unmet.Mark(why)}
	}
	if err := c.run.bridge.TakesOver(b.action, c.task.Collections, why); err != nil {
		return nil, invalidError{unmet.Mark(err)}
	}
	c.attemptState = attemptState{stepCount: c.stepCount, stepsReached: c.stepsReached}
	return b.run()
}

// startJob runs a call with poll: 0. hrun's own module needs the control node for each of its steps,
// so it cannot be left alone on a host.
func (b *bridgedCall) startJob() (module.Result, error) {
	c := b.call
	result, err := b.takeOver(module.NoBackground(b.action))
	k := keyword.Evaluator{View: c.view}
	if err != nil || c.check == nil || k.Bool(c.scope.keywords.CheckMode, false) {
		return result, err
	}
	// Starting a job always counts as a change, and its ID is not known yet.
	c.changes = true
	c.planned = true
	return module.Result{"changed": true}, nil
}

// task returns the call as the bridge needs it.
func (b *bridgedCall) task(checking bool) (bridge.Task, error) {
	c := b.call
	k := &b.keys
	own := &c.scope.keywords
	readOnly := keyword.IsFalse(c.task.ChangedWhen) && !k.Bool(own.CheckMode, true)
	t := bridge.Task{
		Name: b.action, Collections: c.task.Collections, Arguments: b.given,
		Check: checking && !readOnly || k.Bool(own.CheckMode, false),
		Diff:  k.Bool(own.Diff, c.run.options.Diff), NoLog: c.hasNoLog() || b.passesSecretOfRecipe(), Timeout: k.Seconds(own.Timeout, 0),
	}
	t.Probes = t.Check || checking
	limit := k.Seconds(c.task.Async, 0)
	poll := k.Number(c.task.Poll, module.DefaultPoll)
	if poll != 0 {
		t.Polled = limit > 0
		t.Timeout = cmp.Or(t.Timeout, module.JobLimit(limit, poll))
	} else if !t.Probes {
		t.Async = limit
	}
	if r := c.scope.role(); r != nil {
		t.Role = roleDir(r)
	}
	if k.Err != nil {
		return t, invalidError{k.Err}
	}
	l, err := c.connection()
	_, listed := roster.Unwrap(c.run.options.Inventory.Roster(c.run.options.Localhost)).Host(l.Host.Name)
	t.Target = bridge.Target{
		Name: l.Host.Name, Address: cmp.Or(l.Host.Connection.Address, l.Host.Name), Delegated: l.Host.Name != c.host,
		Local: l.Host.Connection.Kind == inventory.Local, Unprivileged: l.Become && l.BecomeUser != "",
	}
	t.Target.Implicit = t.Target.Local && !listed
	return t, err
}

// passesSecretOfRecipe reports whether a Go recipe has a known secret among the arguments, which the module would
// write to the host's system log.
func (b *bridgedCall) passesSecretOfRecipe() bool {
	c := b.call
	if c.inRecipe == nil || c.driver == nil {
		return false
	}
	arguments, _ := jinja.String(b.given) // they are final values
	return c.driver.Mask(arguments) != arguments
}

// digest identifies the call for a saved plan, without revealing secrets.
func (b *bridgedCall) digest(t bridge.Task) string {
	c := b.call
	parts := []string{c.source, c.run.bridge.Digest(t.Name, t.Collections)}
	l, _ := c.connection() // it has succeeded for the task
	if l.Become {
		parts = append(parts, "as "+l.BecomeUser)
	}
	if t.Target.Delegated {
		parts = append(parts, "on "+t.Target.Name)
	}
	if !c.hasNoLog() {
		arguments, _ := jinja.String(b.withoutSecrets("", t.Arguments)) // they are final values
		parts = append(parts, t.Name, c.driver.Mask(arguments))
	}
	return c.run.book.Applied().Moved.Digest(func(translated func(string) string) string {
		return fmt.Sprintf("%x", sha256.Sum256([]byte(translated(stable.Quote(parts)))))
	})
}

// withoutSecrets returns an argument without the values whose names suggest a secret, and conceals
// those. Only the module knows which ones really are.
func (b *bridgedCall) withoutSecrets(name string, v any) any {
	if d, ok := v.(*jinja.Dict); ok {
		all := &jinja.Dict{}
		for key, item := range d.All {
			all.Set(key, b.withoutSecrets(secret.InnerName(name, fmt.Sprint(key)), item))
		}
		return all
	}
	if items, ok := jinja.List(v); ok {
		all := make([]any, len(items))
		for i, item := range items {
			all[i] = b.withoutSecrets(name, item)
		}
		return all
	}
	if _, isFlag := module.Bool(v); isFlag || !secret.IsCoreName(name) || name == "update_password" {
		return v
	}
	switch v.(type) {
	case string, jinja.Text:
		if text := fmt.Sprint(v); text != "" {
			b.call.run.conceal(text)
		}
	}
	return secret.Placeholder
}

// bridgedScope adds a plugin's warnings to the call's result.
type bridgedScope struct {
	vars.PluginScope
	call *call
}

func (s bridgedScope) Warn(warning string) { s.call.warn(warning) }
