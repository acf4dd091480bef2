package lacking

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge/callbacks"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
)

// Ability says which callbacks the program that has started a run could run, given ansible-core.
type Ability struct{ Callbacks, Stdout bool }

// Callbacks returns the callbacks to run, and judges the others. It looks for ansible-core only if there are any.
func (g Plugins) Callbacks(can Ability) (run callbacks.Selection, refused error) {
	settings := &g.Settings.Plugins
	stdout, enabled := settings.Callbacks()
	var unused []string
	for _, p := range g.callbackCandidates(stdout, enabled) {
		isStdout := p.Name == legacyName(stdout)
		if isStdout && can.Stdout && g.isNativeOutput(stdout) {
			continue
		}
		able := can.Callbacks && (can.Stdout || !isStdout)
		switch runs := able && !g.ignores(p) && g.hasCore(); {
		case runs && isStdout:
			run.Stdout = p.Name
		case runs:
			run.Plugins = append(run.Plugins, p.Name)
		case p.File != "":
			refused = errors.Join(refused, g.judgeCallback(p, able))
		case !isStdout:
			unused = append(unused, p.Name)
		case can.Stdout:
			g.Warn(settings.StdoutIgnored(g.whyNot(able)))
		}
	}
	if unused != nil {
		g.Warn(settings.CallbacksIgnored(unused, g.whyNot(can.Callbacks)))
	}
	for _, name := range enabled {
		run.Enabled = append(run.Enabled, legacyName(name))
	}
	run.Dirs = g.Index.SearchPath(plugins.Callback)
	run.Owners, run.Playbooks = g.Index.Owners()
	run.Limit = settings.CallbackTimeout()
	return run, refused
}

// WantedCallbacks returns those that ansible-core would run for hrun apply, which has its own output.
func (g Plugins) WantedCallbacks() []plugins.Plugin {
	stdout, enabled := g.Settings.Plugins.Callbacks()
	return slices.DeleteFunc(g.callbackCandidates(stdout, enabled), func(p plugins.Plugin) bool {
		return p.Name == legacyName(stdout) || g.ignores(p)
	})
}

func legacyName(name string) string { return strings.TrimPrefix(name, "ansible.legacy.") }

// callbackCandidates returns the callbacks in Ansible's order. Those without a file are in ansible-core, or
// only it can find them.
func (g Plugins) callbackCandidates(stdout string, enabled []string) []plugins.Plugin {
	all := g.Index.Callbacks(stdout, enabled)
	for _, name := range append([]string{stdout}, enabled...) {
		isListed := slices.ContainsFunc(all, func(p plugins.Plugin) bool { return p.Name == legacyName(name) })
		if name != "" && !isListed {
			all = append(all, plugins.Plugin{Kind: plugins.Callback, Name: legacyName(name), Enabled: true})
		}
	}
	all = slices.DeleteFunc(all, func(p plugins.Plugin) bool {
		return ansiblecfg.IsProfiler(p.Name) && g.Index.Own(plugins.Callback, p.Name) == ""
	})
	rank := func(p plugins.Plugin) string { // those of collections come last, as they are enabled
		if strings.Contains(p.Name, ".") {
			return "~"
		}
		return p.Name
	}
	slices.SortStableFunc(all, func(a, b plugins.Plugin) int { return cmp.Compare(rank(a), rank(b)) })
	return all
}

// isNativeOutput reports whether hrun prints what a stdout callback would.
func (g Plugins) isNativeOutput(name string) bool {
	return ansiblecfg.IsNativeOutput(name) && g.Index.Own(plugins.Callback, name) == ""
}

func (g Plugins) hasCore() bool {
	core, err := g.Index.Core()
	return err == nil && !core.IsTooOld()
}

func (g Plugins) ignores(p plugins.Plugin) bool {
	return g.Settings.Ignores(p.Kind.Dir()) || g.Settings.Ignores(p.Kind.Dir()+"/"+p.Name)
}

// whyNot says why a callback does not run, given whether the program could run it.
func (g Plugins) whyNot(able bool) string {
	switch {
	case !able:
		return "this kind of run does not load it"
	case !g.hasCore():
		return "it needs ansible-core 2.14 or later"
	}
	return "ignore_settings lists it"
}

// judgeCallback judges one that does not run by its code.
func (g Plugins) judgeCallback(p plugins.Plugin, able bool) error {
	why := interference(p.Name, g.Index.Source(p))
	if why == "" || g.ignores(p) {
		g.warnBecause(p, g.whyNot(able))
		return nil
	}
	return g.refuse(p, "it may stop or alter a run, since "+why+", but "+g.whyNot(able))
}
