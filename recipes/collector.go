package recipes

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// newCollector returns nil if nothing that hrun does can replace what the function keeps.
func (h *Host) newCollector(b *branch, fn afterFunction) *program.Collector {
	if fn.Lasts && (fn.Collects || !fn.Acts || h.frame != nil) { // see [Host.likelyWork]
		return nil
	}
	return &program.Collector{
		Caller:   fn.caller,
		Keys:     h.collectorKeys(b),
		Lasts:    fn.Lasts || !fn.Known(),
		PerBuild: fn.FillsKept,
		AddsUp:   fn.AddsUp,
		Doubles:  fn.Doubles,
		Doubtful: fn.AddsUp && fn.MayLast && !fn.Lasts,
		Unknown:  !fn.Known(),
		Repeat: func(calls *program.Calls) (addsWork, failed bool) {
			return h.callAgain(b, *calls.Got.Load(), func(nested *branch) (program.Result, bool) {
				for _, key := range h.collectorKeys(nested) {
					if r, known := calls.Nested.Load(key); known {
						return r.(program.Result), true
					}
				}
				return program.Result{}, false
			})
		},
	}
}

func (h *Host) collectorKeys(b *branch) [3]string {
	place := stepid.Sum(h.Name, b.within, b.caller.Short())
	return [...]string{h.setterKey(b), place + b.of.title, place}
}

// collectors implements [program.Outline.Collectors].
func (p *Play) collectors(stage int) (all []*program.Collector) {
	for _, h := range p.Stages[stage].Hosts {
		for _, w := range h.Work {
			if w.branch != nil && w.branch.collector != nil {
				all = append(all, w.branch.collector)
			}
		}
	}
	return all
}

// noteCall tells the setter and the collector of a branch, or of one around it, which result the run has given it.
func (h *Host) noteCall(b *branch, r program.Result, failed bool) {
	outermost := b
	for outermost.outer != nil {
		outermost = outermost.outer
	}
	note := func(calls *program.Calls) {
		calls.Failed.Store(failed)
		if outermost == b {
			calls.Got.Store(&r)
			return
		}
		keys := h.collectorKeys(b)
		for _, key := range keys[:2] { // by its place alone, it might get the result of another task
			calls.Nested.Store(key, r)
		}
	}
	if outermost.setter != nil {
		note(&outermost.setter.Calls)
	}
	if outermost.collector != nil {
		note(&outermost.collector.Calls)
	}
}

// callAgain calls the function of a branch for its side effects, and then those of its nested branches whose
// results are known.
func (h *Host) callAgain(b *branch, got program.Result, resultFor func(*branch) (program.Result, bool)) (addsWork, failed bool) {
	r, _ := resultOf(b.of, got) // the function has had this result, so it is whole
	defer func() {
		recovered := recover()
		failed = failed || recovered != nil
	}()
	work, _, err := h.expand(b, r, nil)
	failed = err != nil
	for _, w := range work {
		if w.branch == nil {
			continue
		}
		if r, known := resultFor(w.branch); known {
			_, nestedFailed := h.callAgain(w.branch, r, resultFor)
			failed = failed || nestedFailed
		}
	}
	return len(work) > 0, failed
}
