package converge

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/forecast"
)

// A check may have to run a command, but must not if the real run would skip it:
//
//	- copy: {src: done, dest: /etc/done}           # planned
//	- command: {cmd: setup, creates: /etc/done}    # must wait, although the file is missing now
//	  check_mode: false
//
// Invariant: the forecast is asked before such a command is sent.

// awaitCreatesOrRemoves keeps a check from running a command whose creates or removes a planned change
// may decide. Such a command is part of its probe, so the forecast has to be asked first. The error is
// one of [driver.Do].
func (d *driver) awaitCreatesOrRemoves(it *item) error {
	h := d.host
	s := it.step
	if !d.Check() || !s.Guarded || !s.Probing.Value {
		return nil
	}
	var cause string
	var err error
	paths := it.effects("").Reads
	if s.On != nil {
		cause = mayDecide(h.forecasts.viewOf(*s.On, s.Mention()), paths)
	} else if !it.forecast().Empty() {
		err = h.conn.retry(d.ctx, func() error {
			if err := h.prime(d.ctx); err != nil {
				return err
			}
			return it.withHostReads(d.ctx, func() { cause = mayDecide(it.view(), paths) })
		})
	}
	switch {
	case d.ctx.Err() != nil:
		return d.ctx.Err()
	case fault.Is[*fault.HostError](err):
		return &program.Unreachable{Err: err}
	case err == nil && cause != "":
		return &program.Waiting{Why: waitError{why: dependsOnChange, step: cause}}
	}
	return err
}

// mayDecide returns the title of a task that alters a path of creates or removes, or may create one, or "".
func mayDecide(view *forecast.View, guard []effect.Resource) string {
	cause := view.Cause(guard)
	for _, r := range guard {
		if cause != "" || r.Kind != effect.Path {
			continue
		}
		if f, _ := view.Lstat(r.Name); f.Type == effect.Absent { // or not known
			cause = cmp.Or(view.LastCommand(), view.MayBring([]effect.Resource{r}))
		}
	}
	return cause
}
