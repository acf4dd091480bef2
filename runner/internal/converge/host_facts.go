package converge

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// factStage is the stage that events about facts belong to.
const factStage = "facts"

// Gather asks the host for facts, normally in one round trip. A fact that cannot be
// gathered is reported like a failed task, and fails the host. The first timeout ends the
// gathering, unless the facts are independent: of use even without the others.
func (h *Host) Gather(ctx context.Context, needs []recipes.Need, independent bool) recipes.Facts {
	facts := recipes.Facts{}
	if h.Failed() || ctx.Err() != nil {
		return facts
	}
	if i := slices.IndexFunc(needs, func(n recipes.Need) bool { return n.Host.Connection.Become.Enabled }); i >= 0 {
		h.restoreLogin(needs[i].Host)
	}
	account := new(h.inventory)
	h.relyOnFacts()
	h.events.Progress(factStage, h.Name, "gathering facts", "")
	defer h.events.Progress("", h.Name, "", "")
	var failed error
	inARow := 0 // timeouts
	err := h.conn.retry(ctx, func() error {
		scripts := make([]session.Script, len(needs))
		for i, n := range needs {
			scripts[i] = factScript(h.fleet.cfg, n)
		}
		results, err := h.run(ctx, scripts...)
		for i, r := range results {
			inARow++
			if !r.TimedOut() {
				inARow = 0
			}
			if r.Err != nil {
				failed = cmp.Or(failed, reportFact(h, needs[i], report.Failed, r.Err))
			} else {
				facts.Add(h.Name, needs[i].Name, r.Stdout)
				h.addPremise(h.factPremise(needs[i], account, r.Stdout))
			}
		}
		needs = needs[len(results):]
		if err == nil && len(needs) > 0 && independent && inARow < maxHangs { // one timed out
			return errNewShell
		}
		return cmp.Or(err, failed)
	})
	if err != nil || ctx.Err() != nil {
		h.Fail(ctx, factStage, err)
	}
	return facts
}

// GatherAgain is like [Host.Gather], but asks for each fact in the account that has answered it before.
func (h *Host) GatherAgain(ctx context.Context, needs []recipes.Need) map[string]string {
	present := h.inventory
	defer h.redirect(present)
	accountOf := func(n recipes.Need) *inventory.Host {
		if p := h.premiseOf(premiseSource{fact: n.Name}); p != nil {
			return p.account
		}
		return &present
	}
	answers := map[string]string{}
	for len(needs) > 0 {
		account := accountOf(needs[0])
		end := 1
		for end < len(needs) && accountOf(needs[end]) == account {
			end++
		}
		h.redirect(*account)
		if !sameAccount(h.inventory, present) {
			h.Lock.Prefer(false) // the run may have no work there
		}
		maps.Copy(answers, h.Gather(ctx, needs[:end], false)[h.Name])
		needs = needs[end:]
	}
	return answers
}

func factScript(cfg Config, n recipes.Need) session.Script {
	timeout := cmp.Or(cfg.FactTimeout, 30*time.Second)
	if cfg.TaskTimeout > 0 {
		timeout = min(timeout, cfg.TaskTimeout)
	}
	return session.Script{Purpose: session.Fact, Body: n.Probe, Timeout: timeout}
}

// RejectFact fails the host because the play cannot use its answer.
func (h *Host) RejectFact(ctx context.Context, n recipes.Need) {
	if !h.Failed() && ctx.Err() == nil {
		h.Fail(ctx, factStage, reportFact(h, n, report.Failed, n.Refused))
	}
}

// PostponeFact reports a fact as waiting: one of an absent host, or an unknown result.
func (h *Host) PostponeFact(n recipes.Need) {
	h.fleet.planned.Store(true)
	why := error(h.Outcome.absent)
	if it := h.named[n.Name]; it != nil {
		why = dependsOn(it.step.Title)
	}
	if program.AwaitedFile(n.Name) != "" {
		why = waitError{why: "it does not exist yet, and may come from", step: h.fleet.local.latest}
	}
	_ = reportFact(h, n, report.Waiting, why)
}

// StepResults returns the results of the host's named steps as facts, and the names of those
// that have no result for the play. Call it between stages.
func (h *Host) StepResults() (known map[string]string, unknown []string) {
	for name, it := range h.named {
		if it.unknown || it.dynamic {
			unknown = append(unknown, name)
		} else {
			set(&known, name, it.outcome().Fact())
		}
	}
	return known, unknown
}

// reportFact reports a fact as if it were a task, and returns that task's error.
func reportFact(h *Host, n recipes.Need, r report.Result, why error) error {
	e := report.Event{Task: factTitle(n), Result: r, Err: why}
	if n.All {
		e.ID = program.RestOfPlay
	}
	if it := h.named[n.Name]; it != nil {
		e.Task = "stages after " + it.step.Title
	}
	if file := program.AwaitedFile(n.Name); file != "" {
		e.Task = program.StagesThatNeed + path.Base(file) // a plan may be applied in another checkout
	}
	return reportValue(h, e)
}

func factTitle(n recipes.Need) string { return "fact " + n.Name }

// reportValue completes and emits the event of a value that the play needs, and returns its error.
func reportValue(h *Host, e report.Event) error {
	h.Outcome.count(e.Result)
	e.Kind, e.Type, e.Stage, e.Host = report.Task, report.TypeFact, factStage, h.Name
	e.ID = cmp.Or(e.ID, program.RestOfHost)
	explain(h, &e)
	h.events.Emit(e)
	return h.events.Mask.Error(&fault.TaskError{Host: h.Name, Stage: factStage, Task: e.Task, Err: e.Err})
}
