// Package distributed says what a play means for a distributed run: which task queues it needs,
// whether it can be distributed, and whether two processes have built the same one.
//
// Its functions take the run's limit as a function, which may be nil for all hosts.
//
// The subpackage journal has what the workers write to each other. Neither imports converge, or a
// durable engine; see internal/program/durable.
package distributed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Queue returns the task queue of a host, or an error if its name is invalid. It is empty
// for a control node: a host with a local connection that names no queue.
func Queue(h inventory.Host) (queue string, err error) {
	v, named := h.Vars[durable.QueueVariable]
	switch {
	case !named && h.Connection.Kind == inventory.Local:
		return "", nil
	case !named:
		return durable.DefaultQueue, nil
	}
	if err := h.Decode(durable.QueueVariable, &queue); err != nil {
		return "", fmt.Errorf("host %s: %w", h.Name, err)
	}
	if queue == "" || strings.ContainsFunc(queue, invalidInQueue) {
		return "", fmt.Errorf("%s: %s: invalid task queue %q; use letters, digits, dots, hyphens and underscores", cmp.Or(v.Source, "host "+h.Name), durable.QueueVariable, queue)
	}
	return queue, nil
}

func invalidInQueue(c rune) bool {
	return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && !strings.ContainsRune("-_.", c)
}

// Queues returns the sorted queues of all hosts that the run may contact, and at least one.
// If part of the play is not known yet, those are the queues of all selected hosts.
func Queues(play *recipes.Play, selected func(host string) bool) ([]string, error) {
	queues := map[string]bool{}
	w := newWalk(play, selected)
	w.guesses = true
	w.contact = func(c contact) error {
		queues[c.queue] = true
		return nil
	}
	w.stage = func(s *recipes.Stage, late *program.Step) {
		if late != nil && s != play.Stages[0] && !w.inventory {
			sharing := late.Flow.Sharing
			w.inventory = sharing == nil || sharing.HostsMayChange()
		}
	}
	w.inventory = len(w.needs()) > 0
	if err := w.run(); err != nil {
		return nil, err
	}
	delete(queues, "")
	if len(queues) == 0 {
		return []string{durable.DefaultQueue}, nil
	}
	return slices.Sorted(maps.Keys(queues)), nil
}
