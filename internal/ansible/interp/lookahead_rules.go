package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// A limit says how a keyword restricts a chain of changes.
type chainLimit int

const (
	unlimited    chainLimit = iota // the lookahead does what the real walk does
	runsAlone                      // the task's change joins no chain
	lastIfItRuns                   // unless the task is in sync, the chain ends after it
	lastInChain                    // the chain ends after the task
	betweenItems                   // the chain ends before each item of the loop
)

// chainRule classifies fields of project.Task, project.Keywords and project.Loop.
type chainRule struct {
	fields  string
	limit   chainLimit
	applies func(*call) bool // nil if it is unlimited
}

// chainRules has each field once; a test fails for one that is missing. A new keyword is only
// unlimited if the lookahead evaluates it, and leaves out nothing that it does.
var chainRules = [...]chainRule{
	{"Task.Async", runsAlone, func(c *call) bool { return c.task.Async != nil }},
	{"Keywords.IgnoreUnreachable", runsAlone, func(c *call) bool { return c.scope.keywords.IgnoreUnreachable != nil }},

	// The result decides what follows.
	{"Task.ChangedWhen", lastIfItRuns, func(c *call) bool { return !keyword.IsConstant(c.task.ChangedWhen) }},
	{"Task.FailedWhen", lastIfItRuns, func(c *call) bool { return len(c.task.FailedWhen) > 0 && !keyword.IsFalse(c.task.FailedWhen) }},
	{"Keywords.Notify", lastIfItRuns, func(c *call) bool { return c.notifier.missing != nil }},
	{"Task.Until Task.Retries Task.Delay", lastInChain, func(c *call) bool { return len(c.task.Until) > 0 || c.task.Retries != nil }},

	{"Keywords.DelegateTo Keywords.DelegateFacts", lastInChain, func(c *call) bool { return c.scope.keywords.DelegateTo != nil }},
	{"Task.Action Task.Module", lastInChain, func(c *call) bool { return jinja.IsTemplate(c.task.Module) }}, // it may name an action

	{"Loop.Pause", betweenItems, func(c *call) bool { return c.task.Loop.Pause != nil }},
	{"Loop.BreakWhen", betweenItems, func(c *call) bool { return len(c.task.Loop.BreakWhen) > 0 }},

	// They select tasks and give them values. A value that is unknown or volatile ends the chain.
	{fields: "Task.Keywords Task.Block Task.Role Task.Collections Task.Args Task.KeyValue Task.Loop Task.Register"},
	{fields: "Keywords.Place Keywords.Name Keywords.When Keywords.Tags Keywords.Vars Keywords.ModuleDefaults"},
	{fields: "Loop.Items Loop.Lookup Loop.Var Loop.IndexVar Loop.Label Loop.Extended Loop.ExtendedAllItems"},

	{fields: "Keywords.Code"}, // a typed task joins no chain

	// They become part of the step.
	{fields: "Keywords.Environment Keywords.Timeout Keywords.CheckMode Keywords.Diff Keywords.NoLog"},

	// They choose the shell, which [lookahead.sameShell] compares.
	{fields: "Keywords.Become Keywords.BecomeUser Keywords.BecomeMethod Keywords.BecomeFlags Keywords.BecomeExe"},
	{fields: "Keywords.Connection Keywords.RemoteUser Keywords.Port"},

	// They only matter with something that ends a chain anyway.
	{fields: "Keywords.RunOnce Keywords.Throttle Keywords.AnyErrorsFatal"}, // other hosts; see [walker.endChainIfOtherHosts]
	{fields: "Keywords.IgnoreErrors"},                                      // a failure
	{fields: "Task.Listen"},                                                // handlers
	{fields: "Task.Apply"},                                                 // an include
	{fields: "Task.Poll"},                                                  // async
}

// hasChainLimit reports whether one of the call's keywords sets the limit.
func (c *call) hasChainLimit(l chainLimit) bool {
	for _, r := range &chainRules {
		if r.limit == l && r.applies(c) {
			return true
		}
	}
	return false
}
