package interp

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/roster"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/spelling"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
)

// newBridge returns the run's bridge to ansible-core, which has started nothing yet.
func newBridge(o Options) *bridge.Bridge {
	ctx := cmp.Or(o.Context, roster.Unwrap(o.Inventory.Roster(o.Localhost)).Resolver().Context())
	file, _ := roster.Unwrap(o.Inventory.Roster(inventory.Host{})).Config()
	index := plugins.New(ctx, o.Settings.PluginPaths, o.CollectionsPath)
	return bridge.New(index, file, func(stop func()) { program.AtEnd(ctx, stop) })
}

// Bridge returns what runs the plugins that hrun does not implement.
func (r *Run) Bridge() *bridge.Bridge { return r.bridge }

// taskTimeout returns the run's time limit for a script, or 0.
func (r *Run) taskTimeout() time.Duration {
	if d := r.engine(); d != nil {
		return d.TaskTimeout()
	}
	return 0
}

// bridges reports whether a call is for the bridge, because hrun does not implement its
// module, or the project has its own of that name.
func (c *call) bridges(action string) bool {
	_, native := c.run.modules[project.ShortName(action)]
	return !native || !c.controlsFlow() && c.run.bridge.Replaces(action, c.task.Collections)
}

// bridgesArguments reports whether Ansible's own version of a module has all the arguments that
// hrun's lacks.
func (c *call) bridgesArguments(action string, m module.Module, given *jinja.Dict) bool {
	for key := range given.All {
		if name := fmt.Sprint(key); m.Accepts(name) != nil && !c.run.bridge.Documents(action, c.task.Collections, name) {
			return false
		}
	}
	return true
}

// handOver gives the bridge a call that hrun's own module turns out not to support.
func (c *call) handOver(action string, given *jinja.Dict, why error) (module.Result, error) {
	if c.changes { // Ansible's module would report only the rest of the change
		return nil, invalidError{why}
	}
	if err := c.run.bridge.TakesOver(action, c.task.Collections, why); err != nil {
		return nil, invalidError{err}
	}
	c.attemptState = attemptState{stepCount: c.stepCount, stepsReached: c.stepsReached}
	return c.dispatchBridged(action, given)
}

// dispatchBridged runs the call's module through the bridge. Given is nil unless the arguments
// have been evaluated.
func (c *call) dispatchBridged(action string, given *jinja.Dict) (module.Result, error) {
	b := c.run.bridge
	k := keyword.Evaluator{View: c.view}
	name := project.ShortName(action)
	if err := b.Available(action, c.task.Collections); errors.Is(err, plugins.ErrUnknown) {
		nearest := spelling.Nearest(name, slices.Sorted(maps.Keys(c.run.modules)))
		return nil, invalidError{fmt.Errorf("the module %s is not supported%s", action, spelling.Suggestion(nearest))}
	} else if err != nil {
		return nil, invalidError{fmt.Errorf("the module %s %w", action, err)}
	}
	if c.run.vars.Confined() && b.Standalone(action, c.task.Collections) == "" { // Ansible would act on its variables
		return nil, invalidError{fmt.Errorf("the module %s needs ansible-core: %w", action, source.ErrConfined)}
	}
	m := module.Module{Names: []string{name}, Params: []module.Param{{Name: module.Any}}}
	h := &host{call: c}
	h.args, _ = m.Bind(nil)
	c.endChain()
	if c.ahead != nil {
		return nil, bridge.Expect(h)
	}
	if given == nil {
		given = c.arguments(&k, m, nil)
	}
	checking := c.driver.Check()
	t, err := c.bridgedTask(&k, action, given, checking)
	if err != nil {
		return nil, err
	}
	c.path = cmp.Or(textAt(given, "dest"), textAt(given, "path"))
	h.limit = t.Timeout
	c.bridged = &program.Bridged{Digest: c.digestOf(t)}
	if named := pathsIn(given); len(named) > 0 && checking { // its own check cannot see planned changes
		if _, err := h.Do(program.Declaration{Reads: effects.Tree.Of(named...)}); err != nil {
			return nil, err
		}
	}
	result, err := b.Run(c.ctx, t, h, bridgedScope{vars.PluginScope{View: c.view}, c})
	if c.ctx.Err() != nil {
		return nil, fatalError{c.ctx.Err()}
	}
	c.noLog = bridge.TakeNoLog(result)
	if c.noLog {
		c.name = "" // it may show the item
	}
	c.changes = result["changed"] == true
	if t.Diff {
		c.bridged.Steps = bridge.Differences(result)
	}
	if isFatal(err) || isUnknown(err) {
		return result, err
	}
	isPrediction := t.Check && checking && !k.Bool(c.scope.keywords.CheckMode, false)
	if !isPrediction {
		return result, err
	}
	switch {
	case result["skipped"] == true && err == nil:
		return nil, &program.Waiting{Why: errors.New("the module cannot tell in check mode what it would do")}
	case err != nil && (c.driver.Pending() || c.run.localPending.Load()):
		return nil, c.waitForEarlierChange()
	}
	c.planned = c.changes
	if c.planned {
		c.mayFailInRun = true
		c.effectsUnknown = c.predictBridged(action, given, true)
	}
	if c.planned && t.Target.Local && !keyword.IsFalse(c.task.ChangedWhen) {
		c.others.setPending(c.walker, &c.run.localPending)
	}
	return result, err
}

// bridgedTask returns the call as the bridge needs it.
func (c *call) bridgedTask(k *keyword.Evaluator, action string, given *jinja.Dict, checking bool) (bridge.Task, error) {
	own := &c.scope.keywords
	readOnly := keyword.IsFalse(c.task.ChangedWhen) && !k.Bool(own.CheckMode, true)
	t := bridge.Task{
		Name: action, Collections: c.task.Collections, Arguments: given,
		Check: checking && !readOnly || k.Bool(own.CheckMode, false),
		Diff:  k.Bool(own.Diff, c.run.options.Diff), NoLog: c.hasNoLog(), Timeout: k.Seconds(own.Timeout, 0),
	}
	t.Probes = t.Check || checking
	limit := k.Seconds(c.task.Async, 0)
	poll := k.Number(c.task.Poll, module.DefaultPoll)
	if poll != 0 {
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

// digestOf identifies a bridged call for a saved plan, without revealing secrets.
func (c *call) digestOf(t bridge.Task) string {
	parts := []string{c.source, c.run.bridge.Digest(t.Name, t.Collections)}
	l, _ := c.connection() // it has succeeded for the task
	if l.Become {
		parts = append(parts, "as "+l.BecomeUser)
	}
	if t.Target.Delegated {
		parts = append(parts, "on "+t.Target.Name)
	}
	if !c.hasNoLog() {
		arguments, _ := jinja.String(c.withoutSecrets("", t.Arguments)) // they are final values
		parts = append(parts, t.Name, c.driver.Mask(arguments))
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// withoutSecrets returns an argument without the values whose names suggest a secret, and conceals
// those. Only the module knows which ones really are.
func (c *call) withoutSecrets(name string, v any) any {
	if d, ok := v.(*jinja.Dict); ok {
		all := &jinja.Dict{}
		for key, item := range d.All {
			all.Set(key, c.withoutSecrets(secret.InnerName(name, fmt.Sprint(key)), item))
		}
		return all
	}
	if items, ok := jinja.List(v); ok {
		all := make([]any, len(items))
		for i, item := range items {
			all[i] = c.withoutSecrets(name, item)
		}
		return all
	}
	if _, isFlag := module.Bool(v); isFlag || !secret.IsCoreName(name) || name == "update_password" {
		return v
	}
	switch v.(type) {
	case string, jinja.Text:
		if text := fmt.Sprint(v); text != "" {
			c.run.conceal(text)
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
