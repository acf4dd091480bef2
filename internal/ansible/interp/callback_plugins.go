package interp

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file describes a run to an observer that runs callback plugins.

// offerCallbacks hands the project's callbacks to the observer, and judges those that it cannot run.
func (r *Run) offerCallbacks(guard lacking.Plugins) error {
	var can lacking.Ability
	runner := observe.PluginsOf(r.options.Context)
	isPlaybook := len(r.plays) > 0 && r.plays[0].tree.Hosts != nil // and not a role in a Go recipe
	if runner != nil && isPlaybook {
		can.Callbacks, can.Stdout = runner.Takes()
	}
	selected, err := guard.Callbacks(can)
	if err != nil || selected.Empty() {
		return err
	}
	first := r.plays[0]
	offered := observe.Project{
		Selection: selected, Python: r.bridge.Python, Register: r.vars.Register,
		Extra:     func(mask observe.Mask) map[string]any { return first.listedVariables("", true, mask) },
		Variables: func(host string, mask observe.Mask) map[string]any { return first.listedVariables(host, false, mask) },
	}
	unlogged := unloggedVariables(r.plays)
	for _, p := range r.plays {
		p.unlogged = unlogged
		offered.Plays = append(offered.Plays, p.observed())
	}
	runner.Offer(offered)
	return nil
}

// definer returns one that also masks what only the run knows to be secret.
func (p *Play) definer(mask observe.Mask) observe.Definer {
	r := p.run
	r.mu.Lock()
	defer r.mu.Unlock()
	early := &secret.Set{}
	for _, s := range r.inferred {
		early.AddAs(s.Kind, s.Text)
	}
	shown := early.Text
	if r.driver != nil {
		shown = r.driver.Shown
	}
	return observe.Definer{
		Mask: func(text string) string { return mask(shown(text)) }, IsSecret: r.vars.IsSecretName, Unlogged: p.unlogged,
	}
}

// listedVariables returns a host's variables from -e, or else those from the inventory.
func (p *Play) listedVariables(host string, extra bool, mask observe.Mask) map[string]any {
	hosts := p.run.vars.Roster()
	h, _ := hosts.Host(host)
	var listed value.Node
	for _, name := range h.Vars.Names() {
		n := hosts.Written(h, name)
		if n.Place.Extra == extra {
			listed.Pairs = append(listed.Pairs, value.Pair(n.Place, name, n))
		}
	}
	file := hosts.File(h)
	if file != "" && !extra {
		file = paths.Abs(file)
		listed.Pairs = append(listed.Pairs,
			value.Pair(value.Place{}, "inventory_file", value.Node{Kind: value.Verbatim, Text: file}),
			value.Pair(value.Place{}, "inventory_dir", value.Node{Kind: value.Verbatim, Text: filepath.Dir(file)}))
	}
	return p.definer(mask).Variables(listed)
}

func (r *Run) surroundings() observe.Surroundings {
	hosts := r.vars.Roster()
	s := observe.Surroundings{Groups: groupsOf(hosts)}
	selects := program.BuildOf(r.options.Context).Selects
	selected := slices.DeleteFunc(slices.Clone(hosts.Names()), func(name any) bool { return !selects(name.(string)) })
	if len(selected) < len(hosts.Names()) {
		s.Limit = selected
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, file := range slices.Sorted(maps.Keys(r.sources)) {
		s.Files = append(s.Files, paths.Abs(file))
	}
	return s
}

func groupsOf(hosts roster.Roster[inventory.Host]) map[string][]any {
	groups := map[string][]any{}
	for _, group := range hosts.Groups() {
		name := group.(string)
		groups[name], _ = hosts.Members(name)
	}
	return groups
}

// definition returns the play with the variables that it has without a host.
func (p *Play) definition(mask observe.Mask) observe.Definition {
	w := &walker{Play: p, roles: roleSet{public: p.tree.Public}}
	sc := p.scope()
	_ = w.readVarsFiles(sc) // the name of one may need a host
	layers := w.layers(sc, nil)
	patterns := p.listedPatterns()

	d := p.definer(mask) // last, since evaluating may have found secrets
	for i := range patterns {
		patterns[i] = d.Mask(patterns[i])
	}
	whole := d.Play(p.tree)
	whole["defaults"] = d.Variables(layers.Defaults...)
	whole["variables"] = d.Variables(layers.Play...)
	keywords := whole["keywords"].(observe.Definition)
	keywords["hosts"] = patterns
	keywords["serial"] = append([]string{}, p.Serial...)
	keywords["name"] = d.Mask(p.Name)
	if p.tree.Name == "" {
		keywords["name"] = strings.Join(patterns, ",")
	}
	return whole
}

// taskDefinition returns [observe.Task.Define].
func (p *Play) taskDefinition(t *project.Task, sc *scope) func(observe.Mask) observe.Definition {
	return func(mask observe.Mask) observe.Definition {
		written := t
		if t == p.gather {
			written = new(*t)
			written.Action = "gather_facts"
		}
		return p.definer(mask).Task(written, &sc.keywords, sc.role(), sc.handler)
	}
}

// plugins returns the observer if it runs callbacks, or else nil.
func (ob observation) plugins() observe.Plugins { return observe.Running(ob.observer) }

// attempt shows the result of an attempt after which another is due.
func (ob observation) attempt(number int, result *jinja.Dict) {
	if plugins := ob.plugins(); plugins != nil {
		plugins.Attempt(ob.call.host, number, ob.withOutcome(ob.options(), &outcome{noLog: ob.call.noLog}, result))
	}
}

// notified shows the handlers that the call is the first to notify.
func (ob observation) notified(handlers []int) {
	plugins := ob.plugins()
	if plugins == nil {
		return
	}
	c := ob.call
	for _, i := range handlers {
		h := c.handlers[i]
		if h.task == nil || h.scope == nil {
			continue
		}
		sc := h.scope.enter(&h.task.Keywords)
		sc.handler = true
		plugins.Notify(observe.Task{
			Host: c.host, Title: shownTitle(c.walker, h.task, sc, titleOf(h.task, sc, c.quietVariables(sc, nil))), Action: h.task.Action, Module: h.task.Module,
			Place: h.task.Place, Handler: true, Define: c.taskDefinition(h.task, sc),
		})
	}
}

// observeHalt shows that a failure ends the play for all hosts.
func observeHalt(w *walker, byPercentage bool) {
	if w.others == nil { // it stands for a host of another worker
		return
	}
	if plugins := observe.Running(w.others.observer(w)); plugins != nil {
		plugins.Halt(byPercentage)
	}
}

// showsTasksAsTheyStart reports whether a task must not run before the observer has been told of it. Most callbacks
// get the tasks of a chain when it has ended.
func (r *Run) showsTasksAsTheyStart() bool {
	o := observe.From(r.options.Context)
	if plugins := observe.Running(o); plugins != nil {
		return plugins.Lockstep()
	}
	return o != nil
}

// unloggedVariables returns the variables that only tasks with no_log mention. No output shows them, so callbacks
// must not find them in a play either.
func unloggedVariables(plays []*Play) map[string]bool {
	names := map[string]bool{}
	shown := map[string]bool{}
	for _, p := range plays {
		hidden, others := p.mentionedByTasks()
		maps.Copy(names, hidden)
		maps.Copy(shown, others)
	}
	maps.DeleteFunc(names, func(name string, _ bool) bool { return shown[name] })
	return names
}

// mentionedByTasks returns the variables that the play's tasks with no_log may pass on, and those of its other tasks.
func (p *Play) mentionedByTasks() (hidden, others map[string]bool) {
	hidden = map[string]bool{}
	others = map[string]bool{}
	view := p.view()
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		if v.task.Block != nil {
			return
		}
		names := others
		if observe.MayHide(&v.scope.keywords) {
			names = hidden
		}
		passed := slices.Concat(v.task.Args, v.scope.keywords.Environment, v.scope.vars, v.scope.params)
		if v.task.Loop != nil {
			passed = append(passed, v.task.Loop.Items)
		}
		view.Mention(names, value.Node{Kind: value.List, Items: passed}, false)
	})
	return hidden, others
}
