package interp

import (
	"cmp"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// outcome is the result of a task, or of one item of its loop.
type outcome struct {
	result     jinja.Mapping // what register stores
	varChanges []varChange   // what it has defined; the host's variables have that already
	inRun      []varChange   // check mode: see [check.markUnknownInRun]

	changed, skipped bool
	noLog            bool  // an action plugin has asked for no_log
	waits            error // check mode: why it is not known whether the task changes anything
	err              error // it has failed, and that is not ignored
	fatal            error // the host cannot go on at all

	inclusions []*inclusion          // of an include, one for each follow-up
	followUps  []func(*walker) error // what it includes, or does to the play

	printedKey string // see [printedKey]
}

// task runs a call of a module, with its loop. It first waits for the other hosts, and for its turn among them.
func (w *walker) task(t *project.Task, outer *scope) error {
	sc := outer.enter(&t.Keywords)
	k := keyword.Evaluator{View: w.variables(sc, nil)}
	if !w.selects(t, sc, &k) && k.Err == nil {
		w.compareTags(t, outer, sc)
		return nil
	}
	if len(sc.keywords.Notify) > 0 && !sc.handler {
		w.addGoHandlerNames()
	}
	w.warnOfRunOnce(sc, k)
	var once *onceTask
	forAll := w.runsOnce(t, sc, &k)
	if forAll {
		warnOfMixedItems(w, t, sc)
		once = w.others.arrive(w, w.arrivalKey(t, sc))
	}
	if err := w.wait(sc, once != nil); err != nil {
		return err
	}
	atOnce := int(k.Number(sc.keywords.Throttle, 0))
	if w.leavesOneByOne(t, sc) {
		atOnce = 1
	}
	if err := w.throttle(sc, atOnce); err != nil {
		return err
	}
	if w.run.options.Step && !sc.unreported && t.Module != "meta" && !w.isGoInclude(t) {
		if yes, err := w.others.confirm(w, t, sc); !yes {
			return err
		}
	}

	fatal := k.Bool(sc.keywords.AnyErrorsFatal, false)
	if fatal || atOnce > 0 || forAll {
		w.endChainIfOtherHosts()
		defer w.pushContinuation(func(a *walker) error { a.endChainIfOtherHosts(); return nil })()
	}
	position := w.placeOf(sc)
	if atOnce > 0 { // later hosts see what the earlier ones have done
		position = extend(position, w.batch.rank[w.host]/atOnce)
	}
	w.moment = w.others.begin(w, t, position)
	var o *outcome
	switch {
	case once == nil:
		o = w.performAndCompare(t, outer, sc, k.Err)
	case once.leader == w.host:
		o = w.performAndCompare(t, outer, sc, k.Err)
		once.outcome = o
		once.role = sc.role()
		once.turn = sc.turn()
		once.share(w, t, sc)
	default:
		o = once.follow(w, t, sc)
	}
	if o.skipped && !w.started && t.Module == project.GoRole {
		w.started = hasFirstTask(w, sc)
	}
	if sc.rescues(o.err) && !w.free && o.fatal == nil && fatal {
		w.others.failTogether(w, w.taskKey(t, sc), sc, o)
	}
	return w.conclude(t, sc, o)
}

func metaAction(t *project.Task) string {
	for _, args := range t.Args {
		if action, ok := args.Get(project.FreeForm); ok {
			return strings.TrimSpace(action.Text)
		}
	}
	return ""
}

// selects reports whether the run's tags and its first task let the task run.
func (w *walker) selects(t *project.Task, sc *scope, k *keyword.Evaluator) bool {
	if t.Module == project.GoRole && sc.role() != nil {
		return w.selectsGoRole(sc, k)
	}
	if !w.started && t != w.gather {
		w.started = isFirstTask(w.run.options.StartAt, t.Name, sc) && w.filter.Selects(k.Tags(sc.keywords.Tags))
		return w.started
	}
	if sc.handler {
		return true
	}
	return w.filter.Selects(k.Tags(sc.keywords.Tags))
}

// throttle lets n hosts at a time go on, or all if n is 0.
func (w *walker) throttle(sc *scope, n int) error {
	if n <= 0 {
		return nil
	}
	return w.wait(sc.below(-2, w.batch.rank[w.host]/n), true)
}

// conclude registers the outcome of a task, and does what follows from it.
func (w *walker) conclude(t *project.Task, sc *scope, o *outcome) error {
	k := keyword.Evaluator{}
	if o.fatal != nil {
		w.moment = nil
		if !errors.As(o.fatal, new(*program.Unreachable)) {
			return o.fatal
		}
		w.register(t, sc, nil, jinja.DictOf("unreachable", true, "changed", false, "msg", o.fatal.Error())) // for other hosts to see
		k.View = w.variables(sc, nil)
		if k.Bool(sc.keywords.AnyErrorsFatal, false) {
			observeHalt(w, false)
			w.driver.Stop()
		}
		return o.fatal
	}
	if !o.skipped {
		w.executed++
		w.noteAssignment(t, sc)
		sc.carryover.noteWork(w, t)
	}
	w.register(t, sc, nil, o.result)
	for _, e := range o.inRun {
		w.changeVars(e)
	}
	w.moment = nil
	w.noteOutcome(t, sc, o)
	if err := w.mode().finish(w, t, sc, o); err != nil {
		return err
	}
	if err := alignItems(w, t, sc, o); err != nil {
		return err
	}
	known := len(w.handlers)
	for _, in := range o.inclusions {
		w.handlers.announce(w, in)
		w.others.loadHandlers(w, in, summarizeIncluded(w, in))
	}
	if err := w.handlers.notifyLate(w, known); err != nil {
		return err
	}
	for i, then := range o.followUps {
		done := w.pushContinuation(func(a *walker) error { return a.conclude(t, sc, &outcome{followUps: o.followUps[i+1:]}) })
		err := then(w)
		done()
		if err != nil {
			return err
		}
	}
	return nil
}

// fail returns the [failure] of a task. Unless a rescue follows, that is the failure of the host.
func (w *walker) fail(t *project.Task, sc *scope, o *outcome) error {
	k := keyword.Evaluator{View: w.variables(sc, nil)}
	f := &failure{err: o.err, result: o.result, task: describe(t, sc, k.View)}
	f.final = t.Module == project.GoRole && !sc.rescuable || unmet.Is(o.err)
	noteUnmet(w, o.err)
	if !sc.rescues(o.err) {
		w.countFailure(f)
		if k.Bool(sc.keywords.AnyErrorsFatal, false) {
			observeHalt(w, false)
			w.driver.Stop()
		}
	}
	return f
}

// describe returns the value of ansible_failed_task. An argument that cannot be evaluated, such as
// one with a loop's item, is as it is written. Those that no_log hides are left out.
func describe(t *project.Task, sc *scope, view *vars.View) *jinja.Dict {
	k := keyword.Evaluator{View: view}
	args := &jinja.Dict{}
	if hidden := k.Bool(sc.keywords.NoLog, false); !hidden && k.Err == nil {
		for _, n := range t.Args {
			if n.Kind != value.Mapping {
				args = withLocals(args, k.Mapping(&n))
			}
			for _, e := range n.Pairs {
				v, err := view.Value(e.Value)
				if err != nil {
					v, _ = e.Value.Python()
				}
				if v != (jinja.Omit{}) {
					args = withLocals(args, jinja.DictOf(e.Key, jinja.FromGo(v)))
				}
			}
		}
	}
	return jinja.DictOf("name", k.Title(t.Name, t.Place), "action", t.Action, "args", args, "tags", jinja.FromGo(k.Tags(sc.keywords.Tags)))
}

// titleOf returns the name of a task as Ansible shows it.
func titleOf(t *project.Task, sc *scope, view *vars.View) string {
	k := keyword.Evaluator{View: view}
	return sc.qualified(cmp.Or(k.Title(t.Name, t.Place), t.Action))
}
