package project

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// Within returns the keywords of a task or a block together with those that it inherits. Conditions,
// tags, environments and module defaults add up, the outermost first. Any other keyword replaces the
// outer one. Vars and Code are not set: variables have a precedence of their own.
func (k *Keywords) Within(outer *Keywords) Keywords {
	all := Keywords{
		Place: k.Place,
		Name:  k.Name,

		When:           append(slices.Clip(outer.When), k.When...),
		Tags:           append(slices.Clip(outer.Tags), k.Tags...),
		Environment:    append(slices.Clip(outer.Environment), k.Environment...),
		ModuleDefaults: append(slices.Clip(outer.ModuleDefaults), k.ModuleDefaults...),

		Notify:            outer.Notify,
		Become:            inherit(k.Become, outer.Become),
		BecomeUser:        inherit(k.BecomeUser, outer.BecomeUser),
		BecomeMethod:      inherit(k.BecomeMethod, outer.BecomeMethod),
		BecomeFlags:       inherit(k.BecomeFlags, outer.BecomeFlags),
		BecomeExe:         inherit(k.BecomeExe, outer.BecomeExe),
		Connection:        inherit(k.Connection, outer.Connection),
		RemoteUser:        inherit(k.RemoteUser, outer.RemoteUser),
		Port:              inherit(k.Port, outer.Port),
		DelegateTo:        inherit(k.DelegateTo, outer.DelegateTo),
		DelegateFacts:     inherit(k.DelegateFacts, outer.DelegateFacts),
		RunOnce:           inherit(k.RunOnce, outer.RunOnce),
		Throttle:          inherit(k.Throttle, outer.Throttle),
		Timeout:           inherit(k.Timeout, outer.Timeout),
		CheckMode:         inheritCheckMode(k.CheckMode, outer.CheckMode),
		Diff:              inherit(k.Diff, outer.Diff),
		NoLog:             inherit(k.NoLog, outer.NoLog),
		IgnoreErrors:      inherit(k.IgnoreErrors, outer.IgnoreErrors),
		IgnoreUnreachable: inherit(k.IgnoreUnreachable, outer.IgnoreUnreachable),
		AnyErrorsFatal:    inherit(k.AnyErrorsFatal, outer.AnyErrorsFatal),
	}
	if len(k.Notify) > 0 {
		all.Notify = k.Notify
	}
	return all
}

// inherit returns a keyword's own value, or else the outer one. A template may turn out to be
// omit, so it keeps the outer one as its fallback, which package keyword evaluates.
func inherit(own, outer *value.Node) *value.Node {
	if own == nil || outer == nil || !own.IsTemplate() {
		return cmp.Or(own, outer)
	}
	return &value.Node{Place: own.Place, Kind: value.List, Form: value.Omitted, Items: []value.Node{*own, *outer}}
}

// inheritCheckMode is like inherit, but drops a keyword that only repeats the mode of the run. A check
// would otherwise take the task for one that never changes anything.
func inheritCheckMode(own, outer *value.Node) *value.Node {
	if outer == nil && own != nil && strings.Join(strings.Fields(own.Text), "") == "{{ansible_check_mode}}" {
		return nil
	}
	return inherit(own, outer)
}
