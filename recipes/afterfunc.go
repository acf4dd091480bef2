package recipes

import (
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func (h *Host) newAfterFunc(b *branch, source captured.Function) *program.AfterFunc {
	fn := &program.AfterFunc{
		Host:      h.Name,
		Line:      b.caller.Short(),
		CleansUp:  h.section.cleansUp(),
		Rescues:   h.section.rescues(),
		HoldsFile: h.play.fileTraceOf(b.caller, b),
		Keys:      sync.OnceValue(func() program.AfterKeys { return h.branchKeys(b) }),
		Added:     sync.OnceValue(func() []stepid.Step { return h.stepsAdded(b, b.allAdded()) }),
		HoldsOtherFile: func(unchanged map[string]bool) stepid.FileTrace {
			return h.play.fileTraceWithout(unchanged, b.caller, b)
		},
		Repeat: func(calls *program.Calls) ([]stepid.Step, bool) {
			work, failed := h.callAgain(b, *calls.Got.Load(), func(nested *branch) (program.Result, bool) {
				for _, key := range h.branchKeys(nested) {
					if r, known := calls.Nested.Load(key); known {
						return r.(program.Result), true
					}
				}
				return program.Result{}, false
			})
			return h.stepsAdded(b, work), failed
		},
	}
	if source.Known() {
		fn.Source = &program.AfterSource{
			Pure:        source.None && !source.Acts,
			UsesUp:      source.UsesUp,
			Idle:        source.Idle && !source.MayKeepHost,
			IgnoresHost: source.Idle,
			Acts:        source.Acts,
			Samples:     source.Samples,
			KeepsRandom: source.KeepsRandom,
			KeepsState:  !source.Idle && (source.SetsLocal || source.Collects),
			MayRead:     source.MayRead,
			Collects:    source.Collects,
			Reset:       resetOf(source),
			AddsUp:      source.AddsUp || source.Acts && source.Idle && !source.MayKeepHost,
			Appends:     source.AddsUp,
		}
	}
	return fn
}

// showsRead implements [stepid.Step.Rereads]. B may be nil.
func (p *Play) showsRead(b *branch) bool {
	return b != nil && p.sourceOf(b).Reads
}

func resetOf(source captured.Function) program.Reset {
	switch {
	case source.Lasts:
		return program.ResetNone
	case source.AddsUp && source.MayLast:
		return program.ResetMaybe
	case source.Doubles:
		return program.ResetSome
	case source.FillsKept:
		return program.ResetReplaces
	}
	return program.ResetAll
}

func (h *Host) branchKeys(b *branch) program.AfterKeys {
	place := stepid.Sum(h.Name, b.within, b.caller.Short())
	return program.AfterKeys{h.setterKey(b), place + b.of.title, place}
}

// afterFuncs implements [program.Outline.AfterFuncs].
func (p *Play) afterFuncs(stage int) (all []*program.AfterFunc) {
	for _, h := range p.Stages[stage].Hosts {
		for _, w := range h.Work {
			if w.branch != nil && w.branch.function != nil {
				w.branch.stageTags = p.Stages[stage].Tags
				all = append(all, w.branch.function)
			}
		}
	}
	return all
}

// noteCall tells the setter and the function of a branch, or of one around it, which result the run has given it.
func (h *Host) noteCall(b *branch, r program.Result, work []Work, failed bool) {
	b.added = work
	h.notePreview(b, work, false)
	outermost := b
	for outermost.outer != nil {
		outermost = outermost.outer
	}
	note := func(calls *program.Calls) {
		calls.Failed.Store(failed)
		if outermost == b {
			calls.Got.Store(&r)
			calls.Order.CompareAndSwap(0, program.OutlineOf(h.play.Context()).Called.Add(1))
			return
		}
		keys := h.branchKeys(b)
		for _, key := range keys[:2] { // by its place alone, it might get the result of another task
			calls.Nested.Store(key, r)
		}
	}
	if outermost.setter != nil {
		note(&outermost.setter.Calls)
	}
	if outermost.function != nil {
		note(&outermost.function.Calls)
	}
}

// callAgain calls the function of a branch, and then those of its nested branches whose results are known.
// It returns the work of all.
func (h *Host) callAgain(b *branch, got program.Result, resultFor func(*branch) (program.Result, bool)) (work []Work, failed bool) {
	r, _ := resultOf(b.of, got) // the function has had this result, so it is whole
	defer func() {
		recovered := recover()
		failed = failed || recovered != nil
	}()
	work, _, err := h.expand(b, r, b.stageTags)
	failed = err != nil
	for _, w := range work {
		if w.branch == nil {
			continue
		}
		if r, known := resultFor(w.branch); known {
			w.branch.stageTags = b.stageTags
			nested, nestedFailed := h.callAgain(w.branch, r, resultFor)
			work = append(work, nested...)
			failed = failed || nestedFailed
		}
	}
	return work, failed
}

// allAdded returns the work from the last calls of the run, including those of nested branches.
func (b *branch) allAdded() (all []Work) {
	for _, w := range b.added {
		all = append(all, w)
		if w.branch != nil {
			all = append(all, w.branch.allAdded()...)
		}
	}
	return all
}
