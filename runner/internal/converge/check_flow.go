package converge

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/forecast"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// A check cannot plan a task that waits, but the tasks after it must not ignore it:
//
//	- copy: {src: a.conf, dest: /etc/a.conf}       # waits, since the command has not run
//	  when: command_result.rc == 0
//	- lineinfile: {path: /etc/a.conf, line: x}     # has to wait, too
//
// So the flow declares the effects of such a step, without probing it.
//
// Invariant: what a declared step may alter is unknown in the forecast from then on.

// DeclareEffects implements [program.Driver].
func (d *driver) DeclareEffects(s *program.Step, certain bool) (opaque bool) {
	h := d.host
	it := d.flow.child(s)
	if s.DryRun {
		return false
	}
	h.fleet.irreversible.note(plan{item: it})
	record := func() { it.declareEffects(certain) }
	if !h.seen.primed || s.On != nil || h.replays() {
		record()
	} else if err := it.withHostReads(d.ctx, record); fault.Is[*fault.HostError](err) {
		h.session.Recover() // the next step connects again
	}
	return plan{item: it}.opaque()
}

func (d *driver) Earlier() string { return d.host.forecasts.lastChange() }

func (d *driver) AlteredLocally(r effect.Resource) (cause string) {
	h := d.host
	if !d.Check() || h.forecasts.of(controlNode).Empty() {
		return ""
	}
	local := inventory.Host{Connection: inventory.Connection{Kind: inventory.Local}}
	return h.forecasts.viewOf(local, "").Cause([]effect.Resource{r})
}

// AlteredLocally keeps its answers for a takeover, which has only a rough forecast.
func (r recorder) AlteredLocally(resource effect.Resource) (cause string) {
	if !r.Check() {
		return ""
	}
	answer, _, _ := r.Record("altered "+string(resource.Kind)+" "+resource.Name, true, func() []byte {
		if cause := r.driver.AlteredLocally(resource); cause != "" {
			return []byte(cause)
		}
		return nil
	})
	return string(answer)
}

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
