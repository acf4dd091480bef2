package observe

import (
	"context"

	"github.com/hrun-dev/hrun/internal/ansible/bridge/callbacks"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
)

// Plugins is an [Observer] that can run callback plugins.
type Plugins interface {
	Observer

	// Takes reports whether it can still run callbacks, and whether that includes a stdout callback.
	Takes() (others, stdout bool)

	// Offer is called after playbooks have been read, if they have callbacks.
	Offer(Project)

	// Running reports whether it runs callbacks, and Follows whether it has any use for calls.
	Running() bool
	Follows() bool

	// Lockstep reports whether a callback may stop the run at any task, so that none must run before its Start.
	Lockstep() bool

	// These are only called while it runs callbacks.
	Attempt(host string, number int, r Result) // before Retry; the first is 1
	Notify(handler Task)                       // for the first notification since the handler has last run
	Halt(byPercentage bool)                    // a failure ends the play for all hosts
}

// Mask hides secrets in a text.
type Mask = func(string) string

// Project is what callbacks need to know before the first play. Its functions may be called at any time.
type Project struct {
	Selection callbacks.Selection
	Python    *python.Process
	Plays     []Play
	Register  func(secret string) // masks what a callback has registered as secret

	Extra     func(Mask) map[string]any                // the variables of -e
	Variables func(host string, _ Mask) map[string]any // those of the inventory
}

// Surroundings are the inventory and the files of a run, as they are at some time.
type Surroundings struct {
	Groups map[string][]any // with their hosts
	Limit  []any            // the hosts that it lets through; nil if that is all
	Files  []string         // the playbooks and the files of roles that have been read
}

// muted stands in for an observer that must not see a run.
type muted struct{ Observer }

// Unobserved returns a context for a run that only serves another, such as the check before a saved plan is
// applied. [PluginsOf] still finds the observer.
func Unobserved(ctx context.Context) context.Context {
	o := From(ctx)
	if o == nil {
		return ctx
	}
	return With(ctx, muted{o})
}

// PluginsOf returns what runs the callbacks of a context's playbooks, or nil. The context may be nil.
func PluginsOf(ctx context.Context) Plugins {
	o := carried(ctx)
	if m, isMuted := o.(muted); isMuted {
		o = m.Observer
	}
	p, _ := o.(Plugins)
	return p
}

// Running returns an observer if it runs callbacks, or else nil. The observer may be nil.
func Running(o Observer) Plugins {
	p, can := o.(Plugins)
	if !can || !p.Running() {
		return nil
	}
	return p
}
