package interp

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// The walker of a frame has all handlers of the recipe, so that YAML can notify and flush them. Each has
// one record on the host, whoever notifies it. Between flows, the engine knows which are pending.

// Handler declares a handler, and returns its action. Given is called when the frame is sealed. Of two
// with one name, the later counts.
func (f *Frame) Handler(w *Written, given func() (vars.Ranked, error)) program.Interpreted {
	s := f.declared[w.Title]
	if s == nil {
		s = &Single{frame: f, syncPoint: f.syncPointAt(w.Node.Place, w.sum)}
		f.declared[w.Title] = s
		f.singles = append(f.singles, s)
		f.play.recipe.singles = append(f.play.recipe.singles, s)
	}
	s.Written = w
	f.unsealed = append(f.unsealed, func() (err error) {
		s.Vars, err = given()
		f.play.run.vars.Mask(s.Vars)
		s.followsLoad = f.play.recipe.loading[f.host.Name]
		return err
	})
	return program.Interpreted{Text: w.sum, Frame: f, Source: s}
}

// Values implements [program.HandlerSource]. A role usually passes all of its variables, so it returns only those that
// the handler or task names, directly or through another. It returns all if that may read a file or compute a name, or
// if it may use a variable of the inventory or of a file, which may be a template.
func (s *Single) Values() any {
	all, named := variablesOf(s.Vars), map[string]any{}
	if s.followsLoad {
		return all
	}
	words := wordsOf(strings.Join(stepid.Of(s.Node).Texts, " "))
	inInventory := s.frame.host.Vars.Names()
	for name := range all {
		if strings.HasPrefix(name, "ansible_") { // it may decide how the handler runs
			words = append(words, name)
		}
	}
	for i := 0; i < len(words); i++ {
		if readsAnyVariable().MatchString(words[i]) || slices.Contains(inInventory, words[i]) {
			return all
		}
		v, isVariable := all[words[i]]
		if _, seen := named[words[i]]; isVariable && !seen {
			named[words[i]] = v
			words = append(words, wordsOf(strings.Join(stepid.Of(v).Texts, " "))...)
		}
	}
	return named
}

var readsAnyVariable = lazyregexp.New(`^((with_)?(template|vars)|(include|import)(_tasks|_role)?|lookup|query|q|hostvars)$`)

// addHandlers gives the walker the recipe's handlers, before any others.
func (f *Frame) addHandlers(w *walker) {
	for i, declared := range w.inRecipe.around.Step.Flow.Call.Handlers {
		h := handler{marker: declared.Name, usage: &usage{}}
		if s := f.declared[declared.Name]; s != nil {
			h.task = s.Task
			h.scope = s.handlerScope(w)
		} else {
			h.task = &project.Task{}
			h.scope = w.inRecipe.scope(w.Play)
			h.script = &w.inRecipe.around.Step.Flow.Call.Handlers[i]
			h.task.Name = declared.Name
		}
		h.scope.handler = true
		h.scope.rescuable = false
		w.handlers = append(w.handlers, h)
	}
}

// handlerScope has what the role has assigned, since no task may have passed that on.
func (s *Single) handlerScope(w *walker) *scope {
	sc := s.scope(w)
	sc.locals = withLocals(s.Vars.Set, s.Vars.Locals)
	sc.params = extend(sc.params, s.Vars.Included)
	return sc
}

// takeNotices tells the walker what the recipe's other steps have done to its handlers. The engine also
// runs those in Go for earlier runs; the others claim their records.
func (f *Frame) takeNotices(w *walker) {
	for i, n := range w.inRecipe.around.Notices {
		h := &w.handlers[i]
		if h.script != nil {
			h.notifications = notifications{}
			n.Now = n.Now || n.Earlier
		}
		h.notified = h.notified || n.Now
		if n.Now && !h.has(h.marker) {
			h.own = append([]notification{{name: h.marker}}, h.own...)
		}
		if n.Maybe != "" {
			h.maybe = cmp.Or(h.maybe, errors.New(n.Maybe))
		}
	}
}

// giveNotices is the reverse of takeNotices.
func (f *Frame) giveNotices(w *walker) {
	for i := range w.inRecipe.around.Notices {
		h := &w.handlers[i]
		n := &w.inRecipe.around.Notices[i]
		switch {
		case h.script == nil: // it may have a record of its own instance, which the walker keeps
			n.Now = n.Now && h.notified
		case h.notified:
			n.Now = n.Now || !n.Earlier
		default:
			n.Now = false
			n.Earlier = false
		}
		if h.maybe == nil {
			n.Maybe = ""
		} else if h.script != nil {
			n.Maybe = h.maybe.Error()
		}
	}
}

// dropWithdrawn is like [handlerSet.dropWithdrawn] for the handlers in Go, which the engine would run.
func (f *Frame) dropWithdrawn(w *walker) error {
	for i := range w.handlers {
		if h := &w.handlers[i]; h.script != nil && !h.notified && len(h.own) > 0 {
			if err := w.driver.Mark(false, program.Record{Name: h.marker}); err != nil {
				return err
			}
		}
	}
	return nil
}

// runScript runs a handler in Go.
func (r *handlerRun) runScript() error {
	w := r.walker
	h := r.handler
	at := r.at
	m := h.script.Marker
	v := program.Verdict{ID: at.id(), Title: m.String(), Handler: true, Rescued: at.rescuable}
	if !h.notified {
		v.Waits = h.maybe
		if w.inRecipe.simulates() {
			return nil
		}
		return w.driver.Report(v)
	}
	if err := w.others.useShell(w, inventory.Host{Connection: w.inRecipe.shell}, w.inRecipe.login); err != nil {
		return err
	}
	o, err := w.driver.Do(&program.Step{ID: v.ID, Kind: program.Handler, Title: v.Title, Task: m, Marker: &m, Handles: true}, nil)
	switch e := err.(type) {
	case nil:
	case *program.Failure:
		v.Err = e.Err
	case *program.Waiting:
		v.Waits = e.Why
	default:
		return err
	}
	v.Changed = o.Changed && o.Before != program.Satisfied
	if err := w.driver.Report(v); err != nil {
		w.handlers[slices.IndexFunc(w.handlers, func(other handler) bool { return other.script == h.script })].notifications = h.notifications
		return w.fail(h.task, at, &outcome{err: err, result: jinja.DictOf("failed", true, "changed", false, "msg", err.Error())})
	}
	return nil
}

// flush implements [program.Flush].
type flush struct {
	frame     *Frame
	at        program.Caller // zero for the last one
	syncPoint *syncPoint     // nil for the last one, and during the run
	last      bool
}

// Flush implements [program.Frame].
func (f *Frame) Flush(at program.Caller) program.Flush {
	if program.Built(f.play.run.options.Context) {
		return &flush{frame: f, at: at, syncPoint: f.last}
	}
	return &flush{frame: f, at: at, syncPoint: f.flushPoint(at)}
}

func (f *Frame) flushPoint(at program.Caller) *syncPoint {
	return f.syncPointAt(value.Place{File: at.String()}, "")
}

// Last implements [program.Frame].
func (f *Frame) Last() program.Flush { return &flush{frame: f, last: true} }

func (l *flush) place(within int) []int {
	switch {
	case l.last:
		return []int{math.MaxInt, within}
	case l.syncPoint == nil:
		return []int{0, math.MaxInt, within}
	}
	return []int{l.syncPoint.rank, math.MaxInt, within}
}

func (l *flush) Handler(name string) program.Flow {
	s := l.frame.declared[name]
	m := program.Marker{Name: name, Action: program.Interpreted{}}
	flow := l.frame.flow(m.String(), func() []int { return l.place(s.syncPoint.rank) }, func(w *walker) error {
		i := slices.IndexFunc(w.handlers, func(h handler) bool { return h.marker == name })
		if l.last {
			w.handlers.claim(w, i)
		}
		return w.runHandler(i, w.inRecipe.scope(w.Play))
	})
	flow.Call.StandIn = m
	return flow
}

func (l *flush) Rest() program.Flow {
	return l.frame.flow("other handlers", func() []int { return l.place(math.MaxInt) }, func(w *walker) error {
		return w.flush(w.inRecipe.scope(w.Play), l.last)
	})
}
