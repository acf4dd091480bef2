package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// matchLimit returns the names of the hosts within [Options.Limit].
func (q *request) matchLimit(ctx context.Context) (names []string, err error) {
	if program.BuildOf(ctx).TolerantLimit {
		return q.matchLimitAsAnsible(ctx)
	}
	inv := q.inventory(ctx)
	hosts, err := inv.Match(q.options.Limit)
	for _, h := range hosts {
		names = append(names, h.Name)
	}
	missing, ok := errors.AsType[*inventory.NoMatchError](err)
	if !ok || !roster.IsLocal(missing.Pattern) {
		return names, err
	}
	// A playbook implies that host.
	names, unmatched, err := roster.Unwrap(inv.Roster(inventory.Host{})).Match(q.options.Limit)
	if err == nil && unmatched != nil {
		_, err = inv.Match(unmatched[0]) // for its suggestion
	}
	return names, err
}

// matchLimitAsAnsible only warns of the parts that name nothing, as long as some host is left.
func (q *request) matchLimitAsAnsible(ctx context.Context) ([]string, error) {
	inv := q.inventory(ctx)
	all := roster.Unwrap(inv.Roster(inventory.Host{}))
	names, unmatched, err := all.Match(q.options.Limit)
	if err != nil {
		return nil, err
	}
	_, config := all.Config()
	if unmatched != nil && config.Playbook.PatternsMustMatch {
		return nil, fmt.Errorf("%w, and host_pattern_mismatch is error", &inventory.NoMatchError{Pattern: unmatched[0]})
	}
	if len(names) == 0 && len(roster.Hosts(inv)) > 0 {
		_, err = inv.Match(q.options.Limit)
		return nil, err
	}
	for _, part := range unmatched {
		if !q.accepts("", warning.NoMatch) {
			q.warn(errors.New("Could not match supplied host pattern, ignoring: " + part))
		}
	}
	return names, nil
}
