package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

var (
	errNotSelected  = errors.New("it is outside the limit, and unreachable")
	errFailedBefore = errors.New("it failed earlier")
)

// query is what deferred tasks need from one host.
type query struct {
	host     string
	excluded bool                // by the run's limit
	scripts  []session.Script    // not answered yet
	answers  [][]*recipes.Answer // by script: tasks with the same source share it
	redials  int
}

// ask runs the sources of deferred items, in one round trip per host and on all hosts
// at once. It returns the answers by item; errors are answers, too.
func ask(ctx context.Context, h *Host, items []*item) [][]recipes.Answer {
	answers := make([][]recipes.Answer, len(items))
	queries := map[string]*query{}
	var names []string
	for i, it := range items {
		late := it.task.(recipes.Late)
		answers[i] = make([]recipes.Answer, len(late.From))
		for j, in := range late.From {
			if queries[in.Name] == nil {
				queries[in.Name], names = &query{host: in.Name, excluded: !h.fleet.Selected(in.Name), redials: 1}, append(names, in.Name)
			}
			q := queries[in.Name]
			q.add(session.Script{Purpose: session.Query, Body: late.Source, Timeout: it.timeout()}, &answers[i][j])
			if len(late.From) == 1 { // a task with several sources expects some to be down
				q.redials = redials
			}
		}
	}
	h.fleet.Announce(names)
	h.events.Progress(items[0].stage, h.Name, "asking "+strings.Join(names, ", "), "")
	defer h.events.Progress("", h.Name, "", "")
	h.fleet.parallel(Forks, len(names), func(i int) {
		q := queries[names[i]]
		err := q.send(ctx, h)
		for len(q.scripts) > 0 {
			q.answer("", err)
		}
	})
	return answers
}

func (q *query) add(s session.Script, to *recipes.Answer) {
	i := slices.IndexFunc(q.scripts, func(o session.Script) bool { return o.Body == s.Body && o.Timeout == s.Timeout })
	if i < 0 {
		i, q.scripts, q.answers = len(q.scripts), append(q.scripts, s), append(q.answers, nil)
	}
	q.answers[i] = append(q.answers[i], to)
}

// answer delivers the result of the first script, and removes that script.
func (q *query) answer(output string, err error) {
	a := recipes.Answer{Host: q.host, Printed: output, Excluded: q.excluded, Unasked: errors.Is(err, errNotSelected) || err == errFailedBefore}
	if err != nil {
		a.Err = fmt.Errorf("asking %s: %w", q.host, err)
	}
	for _, to := range q.answers[0] {
		*to = a
	}
	q.scripts, q.answers = q.scripts[1:], q.answers[1:]
}

// send runs the scripts between two batches of the host's own work. After a timeout it
// continues with a new shell. The error applies to all scripts that are left.
func (q *query) send(ctx context.Context, asker *Host) (err error) {
	defer fault.Recover(&err)
	src := asker.fleet.Lookup(q.host)
	switch {
	case src != asker && src.atBarrier.failed:
		return errFailedBefore
	case src.Outcome.absent != nil:
		return src.Outcome.absent
	}
	for first := true; len(q.scripts) > 0 && ctx.Err() == nil; first = false {
		if src != asker {
			src.conn.recoverIfIdle()
		} else if !first {
			src.session.Recover()
		}
		if err := src.conn.connect(ctx, q.redials); err != nil {
			if !src.fleet.Selected(q.host) {
				return fmt.Errorf("%w: %w", errNotSelected, fault.WithoutHost(err))
			}
			return fault.WithoutHost(err)
		}
		results, err := src.run(ctx, q.scripts...)
		for _, r := range results {
			if r.TimedOut() {
				r.Stdout = ""
			}
			q.answer(r.Stdout, r.Err)
		}
		if err != nil {
			return fault.WithoutHost(err)
		}
	}
	return ctx.Err()
}
