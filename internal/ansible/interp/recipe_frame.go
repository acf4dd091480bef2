package interp

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strconv"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Frame is the part of one host in one stage of a Go recipe. The engine runs each [Single] as a flow of
// its own, so the frame keeps what the walker of a play would. It implements [program.Frame].
type Frame struct {
	Facts *jinja.Dict // of a simulated host; may be nil

	play  *Play
	host  *inventory.Host // as the recipe has it
	stage int

	reordered bool // see [Frame.Reorder]

	singles  []*Single
	declared map[string]*Single // the handlers
	unsealed []func() error
	last     *syncPoint
	times    map[syncPointKey]int
	turns    map[*Written]*turns
	flushes  bool // the stage ends with [Frame.Last], which it does unless After has added all tasks

	memory *sync.Map // identifies the run that saved belongs to; a test may simulate several
	saved  walkerState
}

// walkerState is what a host's walker has from one task to the next.
type walkerState struct {
	public       []*project.Role
	finished     []string
	handlers     handlerSet
	mayHaveEnded error
	assigned     vars.Ranked
	opened       bool
}

// recipePosition is where a walker is in a Go recipe.
type recipePosition struct {
	frame           *Frame
	around          *program.Surroundings
	position, place []int                           // the step's ID as numbers, and its place among the other hosts
	shell           inventory.Connection            // the walker's name for the recipe's own connection; see [recipePosition.adapt]
	login           program.Login                   // from that shell to the recipe's own user
	assigned        vars.Ranked                     // see [recipePosition.assign]
	output          func(host, title string) string // nil unless the host is simulated
}

// Frame returns a new frame in the play of [Run.Recipe].
func (p *Play) Frame(host *inventory.Host, stage int) *Frame {
	p.Assign(host.Name)
	if !program.Built(p.run.options.Context) {
		p.recipe.hosts[stage] = append(p.recipe.hosts[stage], host.Name)
	}
	return &Frame{play: p, host: host, stage: stage, declared: map[string]*Single{}, times: map[syncPointKey]int{}, turns: map[*Written]*turns{}}
}

// Task adds a task. Late means that hosts are already running.
func (f *Frame) Task(w *Written, given vars.Ranked, late bool) (*Single, error) {
	s := &Single{Written: w, Vars: given, frame: f}
	f.play.run.vars.Mask(given)
	if late {
		s.after = f.last
		return s, w.once
	}
	f.addTask(s)
	if w.loads {
		f.play.recipe.loading[f.host.Name] = true
	}
	f.play.recipe.singles = append(f.play.recipe.singles, s)
	return s, nil
}

func (f *Frame) addTask(s *Single) {
	s.syncPoint = f.syncPointAt(s.Node.Place, s.sum)
	s.turn = addTurn(f.turns, s.Written, s.Vars)
	f.singles = append(f.singles, s)
}

func (f *Frame) syncPointAt(at value.Place, sum string) *syncPoint {
	key := syncPointKey{stage: stageKey{f.stage, f.reordered}, place: at, sum: sum}
	f.times[key]++
	key.time = f.times[key]
	f.last = f.play.recipe.take(key, f.last)
	return f.last
}

// Seal implements [program.Frame].
func (f *Frame) Seal(hasAfter bool) (err error) {
	if hasAfter && len(f.unsealed) > 0 { // it may load variables
		f.play.recipe.loading[f.host.Name] = true
	}
	for _, seal := range f.unsealed {
		err = errors.Join(err, seal())
	}
	f.unsealed = nil
	f.flushes = true
	return err
}

// Reorder implements [program.Frame]. The sync points are taken again, as by a build in that order.
func (f *Frame) Reorder(work []program.Framed, handlers []program.Declared) {
	f.reordered = true
	f.singles = nil
	f.last = nil
	clear(f.times)
	clear(f.turns)
	for _, w := range work {
		if l, ok := w.Flush.(*flush); ok {
			l.syncPoint = f.flushPoint(l.at)
		} else {
			f.addTask(w.Task.Source.(*Single))
		}
	}
	for _, declared := range handlers {
		if s := f.declared[declared.Name]; s != nil {
			s.syncPoint = f.syncPointAt(s.syncPoint.place, s.syncPoint.sum)
			f.singles = append(f.singles, s)
		}
	}
}

// Open implements [program.Frame]. As a play does, it gathers facts.
func (f *Frame) Open() program.Flow {
	flow := f.flow(f.play.gather.Name, func() []int { return []int{0} }, nil)
	flow.First = func(host string) []*program.Step {
		w := &walker{Play: f.play, host: host, inRecipe: &recipePosition{frame: f, around: &program.Surroundings{}, position: []int{0}}}
		sc := w.inRecipe.scope(f.play)
		l, err := w.login(host, sc, &keyword.Evaluator{View: w.variables(sc, nil)}, vars.Scope{})
		if err != nil || program.BuildOf(f.play.run.options.Context).Simulation.Active {
			return nil
		}
		return w.firstSteps(sc, l)
	}
	return flow
}

// flow returns a flow that stands for no task of the recipe. Work may be nil. The place is read during
// the run, since later hosts of the build change the ranks.
func (f *Frame) flow(name string, place func() []int, work func(*walker) error) program.Flow {
	run := func(ctx context.Context, d program.Driver, around *program.Surroundings) (program.Result, bool, error) {
		return program.Result{}, true, f.walk(ctx, d, around, place(), work)
	}
	return program.Flow{Name: name, Sharing: f.play, Call: &program.Call{Run: run, Frame: f}}
}

func (f *Frame) becomes() bool {
	if s := f.play.single; s != nil {
		return s.Become
	}
	return f.host.Connection.Become.Enabled
}

// walk gives work, which may be nil, a walker that continues where the host's previous one has ended.
func (f *Frame) walk(ctx context.Context, d program.Driver, around *program.Surroundings, place []int, work func(*walker) error) error {
	if f.memory != around.Memory {
		f.memory = around.Memory
		f.saved = walkerState{}
	}
	if f.play.recipe != nil {
		f.play.run.resume(around.Memory)
	}
	var handled error
	err := f.play.walk(ctx, d, func(w *walker) error {
		w.inRecipe = &recipePosition{frame: f, around: around, position: positionOf(around.Step), place: place, assigned: f.saved.assigned, output: program.BuildOf(ctx).Simulation.Output}
		err := f.resume(w, work)
		if failed, ok := err.(*failure); ok && around.Handled && !unmet.Is(failed.err) {
			w.noteFailed(failed)
			handled = failed.err
			err = nil
		}
		return err
	})
	if handled != nil {
		return handled
	}
	return err
}

func (f *Frame) resume(w *walker, work func(*walker) error) (err error) {
	sc := w.inRecipe.scope(w.Play)
	w.inRecipe.login = w.startShell(sc)
	w.run.with(w.host, func(h *hostState) { w.inRecipe.shell = h.shell })
	w.roles.public = f.saved.public
	w.roles.finished = f.saved.finished
	w.handlers = f.saved.handlers
	if f.saved.mayHaveEnded != nil {
		w.check.mayEnd(f.saved.mayHaveEnded)
	}
	defer func() {
		f.saved = walkerState{w.roles.public, w.roles.finished, w.handlers, w.checked().mayHaveEnded, w.inRecipe.assigned, true}
	}()
	defer w.pushContinuation((*walker).speculateLaterSteps)()
	if !f.saved.opened && w.recipe != nil {
		err = f.open(w, sc)
	}
	if err != nil || work == nil {
		return err
	}
	f.takeNotices(w)
	err = work(w)
	if _, failed := err.(*failure); err == nil || failed && w.inRecipe.around.Handled {
		err = cmp.Or(f.dropWithdrawn(w), err)
	}
	f.giveNotices(w)
	return err
}

// open does what a play does before its first task.
func (f *Frame) open(w *walker, sc *scope) error {
	for _, s := range f.singles {
		if s.refusal != nil && !w.inRecipe.simulates() {
			return w.driver.Report(program.Verdict{ID: sc.id(), Title: s.Title, Err: s.refusal})
		}
	}
	f.addHandlers(w)
	for _, s := range f.singles {
		s.addImports(w)
	}
	if w.inRecipe.simulates() {
		w.changeVars(func(s vars.State) vars.State { return s.WithFacts(f.Facts).WithSomeFacts(simulatedHost) })
		return nil
	}
	w.run.vars.CacheFacts(w.host)
	if !w.gathers() {
		return nil
	}
	defer func() { w.executed = 0 }()
	return w.task(w.gather, sc.below(0))
}

// speculateLaterSteps takes a lookahead through the host's later tasks. Their changes are never chained, since the
// engine may have other work in between.
func (w *walker) speculateLaterSteps() error {
	for step := range w.inRecipe.around.Later {
		s, ok := step.Flow.Call.Source.(*Single)
		if !ok || s.frame != w.inRecipe.frame {
			continue
		}
		w.endChain()
		w.inRecipe = new(*w.inRecipe)
		w.filter = step.Flow.Filter
		w.inRecipe.position = positionOf(step)
		if err := s.runOn(w, step); err != nil {
			return err
		}
	}
	return nil
}

func positionOf(s *program.Step) (position []int) {
	for part := range strings.SplitSeq(s.ID, ".") {
		n, _ := strconv.Atoi(part)
		position = append(position, n)
	}
	return position
}

// scope returns what the recipe passes on to a task.
func (in *recipePosition) scope(p *Play) *scope {
	sc := p.scope()
	sc.position = in.position
	sc.rescuable = in.around.Handled
	sc.cleansUp = in.around.CleansUp
	if in.frame.becomes() {
		sc.keywords.Become = new(vars.Written(true))
	}
	return sc
}

// adapt returns a shell as the engine knows it. The recipe may reach its host in a way that no variable
// describes. The position may be nil.
//
// The engine has a shell of ansible_become_user, where the walker would start from the login user's. So a script
// that does not switch to any user needs another shell.
func (in *recipePosition) adapt(shell inventory.Host, login program.Login) inventory.Host {
	if in == nil || !sameConnection(withoutBecome(shell.Connection), withoutBecome(in.shell)) {
		return shell
	}
	own := *in.frame.host
	if !sameConnection(shell.Connection, in.shell) || in.login.Become.Enabled && !login.Become.Enabled {
		own.Connection.Become = shell.Connection.Become
	}
	return own
}

// refusal returns why a task cannot run in a Go recipe, or nil. The position may be nil.
func (in *recipePosition) refusal(t *project.Task, sc *scope) error {
	if in == nil || in.simulates() {
		return nil
	}
	if err := refusalInRecipe(t, sc); err != nil {
		return invalidError{err}
	}
	return nil
}

// resume continues the run with the variables that an earlier build of the play has left, which
// happens if the recipe asks for a result.
func (r *Run) resume(memory *sync.Map) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.memory == memory {
		return
	}
	if r.memory != nil { // a test simulates another run
		r.vars.Forget()
		clear(r.hosts)
	}
	type key struct{}
	r.memory = memory
	if last, ok := memory.Swap(key{}, r); ok && last != r {
		r.vars.Continue(last.(*Run).vars)
		maps.Copy(r.hosts, last.(*Run).hosts)
	}
}
