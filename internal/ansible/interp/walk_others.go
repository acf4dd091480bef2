package interp

import (
	"cmp"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// others is all that a walker does which other hosts or the user can notice. [local] does it,
// [published] also tells the other workers, and [isolated] leaves it out, for a lookahead. A new action of
// that kind belongs here, so that it does not compile until all three have decided about it.
type others interface {
	wait(w *walker, sc *scope, must bool) error // see [walker.wait]
	set(w *walker, host string, e varChange)    // changes the variables of any host
	useShell(w *walker, shell inventory.Host, login program.Login) error

	// begin returns the state before the task at a position, or nil for the present one. revert
	// takes back definitions of that task.
	begin(w *walker, t *project.Task, position []int) *vars.Moment
	revert(w *walker, undo varChange)

	// arrive registers the host for a task that runs once; with nil, it runs the task alone.
	// The leader then gives effects to the hosts that have not arrived.
	arrive(w *walker, key string) *onceTask
	lead(w *walker, once *onceTask, changes []varChange)

	// mergeItems waits for the hosts at a looped include, and returns the items of all.
	mergeItems(w *walker, key string, sc *scope, own []string) ([]string, error)
	loadHandlers(w *walker, in *inclusion, summaries []handlerSummary) // see handler_choice.go and handler_rival.go

	fail(w *walker) // the host has failed, and no rescue follows
	failTogether(w *walker, key string, sc *scope, o *outcome)
	clearErrors(w *walker)

	start(w *walker)               // the host has reached Options.StartAt
	leave(w *walker, doubt string) // see [batch.leave]
	end(w *walker, play bool)      // ends the whole play, or only the batch

	add(c *call, a *addition) (changed bool, err error)
	refresh(w *walker) error // reads the inventory again
	setPending(w *walker, flag *atomic.Bool)

	warn(w *walker, text string)
	ask(w *walker, question string, private bool) (string, error)
	confirm(w *walker, t *project.Task, sc *scope) (bool, error) // see [walker.confirmed]
	observer(w *walker) observe.Observer                         // may be nil
}

// local is [others] for the hosts of this process.
type local struct{}

func (local) wait(w *walker, sc *scope, must bool) error {
	position := w.placeOf(sc)
	if w.free && !must {
		position = nil
	}
	if err := w.driver.Wait(position); err != nil && (!sc.cleansUp || w.ctx.Err() != nil) {
		w.stopped = err
		return err
	}
	w.at = sc.sharedPosition()
	if w.inRecipe != nil && w.recipe != nil {
		w.batch.follow(w.recipe.hosts[w.inRecipe.frame.stage])
	}
	if ended, err := w.hasEnded(); ended || err != nil {
		return cmp.Or(err, errEndHost)
	}
	w.state = w.run.vars.State(w.host) // another host may have delegated facts to it
	return nil
}

func (local) set(w *walker, host string, e varChange) {
	w.run.vars.KeepState(w.moment, host)
	state := w.run.changeVars(host, e)
	if host == w.host {
		w.state = state
	}
}

func (l local) revert(w *walker, undo varChange) { l.set(w, w.host, undo) }

func (local) useShell(w *walker, shell inventory.Host, login program.Login) error {
	w.run.with(w.host, func(h *hostState) { h.shell = shell.Connection })
	w.driver.Login(w.inRecipe.adapt(shell, login))
	return nil
}

func (local) arrive(w *walker, key string) *onceTask { return w.batch.arrive(key, w.host) }

func (local) lead(w *walker, once *onceTask, changes []varChange) {
	if len(changes) > 0 {
		w.run.changeVarsOfAll(w.batch.absent(once), changes)
	}
}

// failTogether sends all hosts to the rescue if the task has failed on one of them.
func (local) failTogether(w *walker, key string, sc *scope, o *outcome) {
	if o.err != nil {
		w.batch.firstFailure(key, o.err)
		return
	}
	o.fatal = w.wait(sc.below(0), true)
	if o.fatal == nil {
		o.err = w.batch.firstFailure(key, nil)
	}
}

// start lets later plays run whole.
func (local) start(w *walker) {
	w.run.with(w.host, func(*hostState) { w.run.startedIn = cmp.Or(w.run.startedIn, w.number) })
}

func (local) leave(w *walker, doubt string) { w.batch.leave(w.host, doubt) }
func (local) end(w *walker, play bool)      { w.batch.end(play, w.at) }
func (local) refresh(w *walker) error       { return w.batch.refresh() }

func (local) add(c *call, a *addition) (bool, error) {
	if c.onWorker() {
		return c.addInOrder(a)
	}
	c.batch.add(a)
	return a.changed, a.err
}

// setPending sets Run.localPending or Run.hostsPending.
func (local) setPending(_ *walker, flag *atomic.Bool) { flag.Store(true) }

func (local) warn(w *walker, text string)         { w.run.warn(text) }
func (local) observer(w *walker) observe.Observer { return observe.From(w.run.options.Context) }

func (local) ask(w *walker, question string, private bool) (string, error) {
	return w.run.ask(question, private)
}

func (local) confirm(w *walker, t *project.Task, sc *scope) (bool, error) {
	return w.confirmed(sc, titleOf(t, sc, w.variables(sc, nil)))
}

// isolated is [others] for a lookahead. It changes only the lookahead itself.
type isolated struct{}

func (isolated) wait(w *walker, _ *scope, _ bool) error {
	if w.ahead.certain {
		w.ahead.aheadOfOthers = w.hasOtherHosts()
		w.ahead.certain = !w.run.showsTasksAsTheyStart() && (!w.ahead.aheadOfOthers || w.maxFailPercentage == nil)
	}
	return w.ahead.advance()
}

func (isolated) set(w *walker, host string, e varChange) {
	if host == w.host {
		w.state = e(w.state)
	}
}

func (isolated) revert(w *walker, undo varChange) { w.state = undo(w.state) }

func (isolated) begin(*walker, *project.Task, []int) *vars.Moment { return nil }

// useShell ends the lookahead at another shell, since its probes would run as the wrong user.
func (isolated) useShell(w *walker, shell inventory.Host, _ program.Login) (err error) {
	w.run.with(w.host, func(h *hostState) {
		if !sameConnection(h.shell, shell.Connection) {
			err = fatalError{program.ErrEnough}
		}
	})
	return err
}

// mergeItems ends the chain, since the other hosts may change the order.
func (isolated) mergeItems(w *walker, _ string, _ *scope, own []string) ([]string, error) {
	w.endChain()
	return own, nil
}

func (isolated) refresh(*walker) error { return fatalError{program.ErrEnough} }

func (isolated) ask(*walker, string, bool) (string, error) { return "", fatalError{program.ErrEnough} }

func (isolated) confirm(*walker, *project.Task, *scope) (bool, error) { return true, nil }

func (isolated) loadHandlers(*walker, *inclusion, []handlerSummary) {}

func (isolated) warn(*walker, string)                           {}
func (isolated) observer(*walker) observe.Observer              { return nil }
func (isolated) arrive(*walker, string) *onceTask               { return nil }
func (isolated) lead(*walker, *onceTask, []varChange)           {}
func (isolated) fail(*walker)                                   {}
func (isolated) failTogether(*walker, string, *scope, *outcome) {}
func (isolated) clearErrors(*walker)                            {}
func (isolated) start(*walker)                                  {}
func (isolated) leave(*walker, string)                          {}
func (isolated) end(*walker, bool)                              {}
func (isolated) add(*call, *addition) (bool, error)             { return false, nil }
func (isolated) setPending(*walker, *atomic.Bool)               {}
