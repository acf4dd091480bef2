package interp

import (
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// To find leftovers, a run notes what each call manages, and which tasks it has left out:
//
//	- {template: {src: admin.j2, dest: "/etc/sudoers.d/{{ item }}"}, loop: "{{ admins }}"}
//	- {copy: {src: motd, dest: /etc/motd}, when: false}
//
// The first task has run, so the file of an earlier item is a leftover. The second one still owns its file,
// also if it has been renamed since.
//
// Invariant: each task of a play is either described, or passed over, or in a play that is still awaited.

// describer adds to the description of a walker's host. Its methods do nothing if the run wants none, or
// if the walker only looks ahead.
type describer struct {
	walker      *walker
	to          *prune.Description
	conditional bool
}

func describerOf(w *walker) describer {
	d := describer{walker: w}
	if driver, ok := w.driver.(prune.Describer); ok && w.ahead == nil {
		d.to, d.conditional = driver.Description()
	}
	return d
}

// playKeys returns the key of a play, and those that it may still have after an edit.
func playKeys(p *project.Play) (own prune.Key, like []prune.Key) {
	hosts := []string{"hosts"}
	if p.Hosts != nil {
		hosts = append(hosts, p.Hosts.Text)
		for _, item := range p.Hosts.Items {
			hosts = append(hosts, item.Text)
		}
	}
	like = []prune.Key{prune.KeyOf(hosts...)}
	if p.Name != "" {
		like = append(like, prune.KeyOf("play", p.Name))
	}
	return prune.KeyOf(append(hosts, "play", p.Name)...), like
}

// taskKeys returns the key of a task in its place, and those that it may still have after an edit.
func (d describer) taskKeys(t *project.Task, sc *scope) (own prune.Key, like []prune.Key) {
	play, _ := playKeys(d.walker.tree)
	role := ""
	if r := sc.role(); r != nil {
		role = r.StoredName()
	}
	like = []prune.Key{writtenKey(t)}
	if t.Name != "" {
		like = append(like, prune.KeyOf("task", t.Name))
	}
	return prune.KeyOf(role, filepath.Base(t.Place.File), t.Name, play.String(), like[0].String()), like
}

// startPlay comes before the host's first task.
func (d describer) startPlay() {
	if d.to == nil {
		return
	}
	w := d.walker
	for _, p := range w.run.plays { // the host may not be among theirs
		own, like := playKeys(p.tree)
		d.to.Await(p, append(like, own)...)
	}
	for _, q := range w.tree.Prompts {
		w.run.vars.Mark(q.Name, vars.Varies)
	}
	for _, h := range w.tree.Handlers { // before a task reads what they set
		w.forEachWithin(h, w.scope(), func(found foundTask) { d.markSet(found.task) })
	}
	if w.run.options.StartAt != "" || w.run.options.Step {
		d.to.Incomplete = true
	}
}

// varsFile follows the reading of one of a play's vars_files, given the marks of its name.
func (d describer) varsFile(variables value.Node, name vars.Marks) {
	if d.to != nil && name.Has(unstable) {
		d.markKeys(variables)
	}
}

// markSet notes that the next run may lack the variables of a set_fact. It ignores other tasks.
func (d describer) markSet(t *project.Task) {
	if t.Module == "set_fact" {
		d.markKeys(t.Args...)
	}
}

func (d describer) markKeys(mappings ...value.Node) {
	for _, m := range mappings {
		for _, e := range m.Pairs {
			d.walker.run.vars.Mark(e.Key, vars.Varies)
		}
	}
}

// missVariables follows a task that may not have succeeded. If it loads variables, their names are not known.
func (d describer) missVariables(t *project.Task) {
	if slices.Contains([]string{"include_vars", "setup", "gather_facts"}, t.Module) {
		d.to.LacksVariables = true
		d.to.Doubt(prune.Included) // the loop of an include may be empty
	}
}

// endPlay follows the host's last task. Err is what has ended the play early, if anything has.
func (d describer) endPlay(err error) {
	if d.to == nil {
		return
	}
	p := d.walker.Play
	d.passOver(p.tree.Handlers, p.scope())
	if err == nil {
		d.to.Finish(p)
		return
	}
	own, like := playKeys(p.tree)
	d.to.Doubt(append(like, own)...)
	d.passOver(slices.Concat(p.tree.PreTasks, p.tree.Roles, p.tree.Tasks, p.tree.PostTasks), p.scope())
}

// passOver keeps all that some tasks may have made, because the host may not run them each time.
func (d describer) passOver(tasks []*project.Task, outer *scope) {
	if d.to == nil {
		return
	}
	for _, t := range tasks {
		d.leaveOut(t, outer, true)
		d.walker.forEachWithin(t, outer, func(found foundTask) {
			if found.task.Module == "include_vars" { // a handler that gathers facts again adds no variables
				d.missVariables(found.task)
			}
		})
	}
}

// leaveOut keeps all that a task may have made, with what it contains or includes. Unless the next run is
// sure to leave it out too, the variables that it sets are unstable.
func (d describer) leaveOut(t *project.Task, outer *scope, mayRun bool) {
	w := d.walker
	w.forEachWithin(t, outer, func(found foundTask) {
		t := found.task
		if found.opaque && t.Module != project.GoHandlers {
			d.to.Doubt(prune.Included)
			d.to.MayManage(effects.Wildcard)
		}
		if mayRun {
			d.markSet(t)
		}
		if t.Block == nil && w.run.actions[t.Module].run == nil {
			own, like := d.taskKeys(t, found.scope)
			d.to.Doubt(append(like, own)...)
			n := nameCall(w, t, found.scope, nil)
			d.mayManage(t, n)
			d.needSources(t, found.scope, nil)
			if t.Loop == nil && !n.varies() {
				d.to.Named(own, true)
			}
		}
	})
}

// mayManage keeps what a call would manage if it were made.
func (d describer) mayManage(t *project.Task, n naming) {
	d.to.Doubt(n.key)
	isShallow := t.Module == "stat" || t.Module == "file" && !hasKey(t.Args, "recurse")
	for _, place := range n.places {
		d.to.Need(effects.Resource{Kind: effects.Path, Name: place})
		if !isShallow || n.unknown {
			d.to.MayManage(place)
		}
	}
}

// task follows a task of a list, given [walker.described] from before. The host has made no call of one that
// is not selected, or that another host has run for all.
func (d describer) task(t *project.Task, outer *scope, before int) {
	if d.to != nil && d.walker.described == before {
		d.leaveOut(t, outer, true)
	}
}

// loop follows the last item of a loop.
func (d describer) loop(l *loop, o *outcome) {
	if d.to == nil {
		return
	}
	d.walker.described++
	c := &l.template
	own, _ := d.taskKeys(c.task, c.scope)
	d.to.Ran(own)
	mayLackFiles := len(l.items) == 0 && c.itemMarks.Has(vars.Output) // a glob is silent about a missing directory
	varies := c.itemMarks.Has(unstable) || mayLackFiles
	mayBreak := len(c.task.Loop.BreakWhen) > 0
	skipped := o.skipped
	if len(l.items) == 0 { // a condition on the item fails, and decides nothing
		k := keyword.Evaluator{View: inertVariables(d.walker, c.scope, nil)}
		holds, _ := k.Conditions(c.scope.keywords.When)
		skipped = !holds && (k.Err == nil || isUnknown(k.Err))
	}
	if mayBreak || len(l.items) == 0 && !skipped {
		d.to.Named(own, !mayBreak)
	}
	if varies || mayBreak || skipped {
		d.leaveOut(c.task, c.outer, varies || mayBreak)
	}
}

// step keeps a step of a call for [describer.call].
func (d describer) step(c *call, s *program.Step, o module.Outcome, err error) {
	if d.to == nil || s.Bridged {
		return
	}
	work := prune.Work{Task: s.Task, Got: o.Before, Machine: c.host, Changed: o.Changed && !o.Planned, Unverified: s.DryRun || o.Change.Always}
	work.Differs = o.Planned || s.DryRun || err != nil
	if s.On != nil {
		work.Machine = s.On.Name
	}
	c.work = append(c.work, work)
}

// call follows a call, whatever has become of it. The outcome is nil after a panic.
func (d describer) call(c *call, o *outcome) {
	if d.to == nil || o == nil {
		return
	}
	d.walker.described++
	t := c.task
	action := c.run.actions[t.Module]
	if action.addsHosts { // only of the hosts within the limit
		c.run.vars.Mark("groups", vars.Varies)
	}
	var n naming
	if action.run == nil || action.includes {
		n = nameCall(c.walker, t, c.scope, c.locals)
	}
	varies := n.varies() || c.itemMarks.Has(unstable)
	unfinished := c.failed || o.fatal != nil || o.waits != nil || c.keywordErr != nil || c.runDifference != ""
	isSkippedItem := o.skipped && c.item != nil && action.run == nil // the other items may have run
	if varies || unfinished || o.skipped && !isSkippedItem {
		d.leaveOut(t, c.outer, varies || unfinished || c.view.Marks().Has(unstable))
	}
	if o.skipped || unfinished {
		d.mayManage(t, n)
		d.needSources(t, c.scope, c.locals)
	}
	if mayHaveFailed(c) && !o.skipped {
		d.missVariables(t)
	}
	if action.run == nil || len(c.work) > 0 {
		d.manage(c, n, varies)
	}
}

// mayHaveFailed reports whether a call has failed, or has a failed_when that would hide it.
func mayHaveFailed(c *call) bool { return c.failed || len(c.task.FailedWhen) > 0 }

// manage notes what the steps of a call declare.
func (d describer) manage(c *call, n naming, varies bool) {
	play, likePlay := playKeys(c.tree)
	own, like := d.taskKeys(c.task, c.scope)
	by := prune.Maker{Task: own, Within: []prune.Key{prune.Interpreted, play, n.key}, Like: append(like, likePlay...)}
	if c.scope.includes > 0 {
		by.Within = append(by.Within, prune.Included)
	}
	if r := c.scope.role(); r != nil {
		by.Role = prune.RoleKey(filepath.Base(r.Dir))
	}
	inCheckout := c.target != nil && c.target.local && n.marks.Has(vars.Checkout)
	inGoRole := len(c.scope.steps) > 0 || c.task.Code != nil // its code may go by anything
	by.Varies = varies || d.conditional || inCheckout || inGoRole
	d.to.Ran(own)
	d.to.Named(own, !n.unknown && c.keywordErr == nil)

	// While a call is made, it keeps what it has ever made: a module may declare less once it is in sync. A copy
	// from the control node declares each file, unless it fails.
	declaresAll := c.task.Module == "copy" && c.bridged == nil && len(n.places) > 0 && !hasKey(c.task.Args, "remote_src")
	if !declaresAll || mayHaveFailed(c) {
		d.to.Doubt(n.key)
	}
	for _, work := range c.work {
		d.to.Add(work, by)
	}
	if c.bridged != nil && c.task.Module == "user" {
		d.to.Manage(machineOf(c), effects.Resource{Kind: effects.User, Name: n.name}, by, false)
	}
	for _, place := range n.places {
		d.to.Need(effects.Resource{Kind: effects.Path, Name: place})
		if c.bridged != nil && !c.run.neverChanges(c.task) {
			by.Varies = true
			d.to.Manage(machineOf(c), effects.Resource{Kind: effects.Tree, Name: place}, by, false)
		}
	}
}

// machineOf returns the name of the host that a call runs on.
func machineOf(c *call) string {
	if c.target != nil && c.target.on != nil {
		return c.target.on.Name
	}
	return c.host
}
