package distributed

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Error says why a play cannot be distributed. Its text may hold the secrets of a title.
type Error struct {
	Stage, Host, Task string // each is empty if it does not apply
	Reason, Advice    string
}

func (e *Error) Error() string {
	text := "cannot distribute the run: "
	for _, place := range [][2]string{{"stage ", e.Stage}, {"host ", e.Host}, {"", e.Task}} {
		if place[1] != "" {
			text += place[0] + place[1] + ": "
		}
	}
	return text + e.Reason
}

// Hint says what a person can do about it.
func (e *Error) Hint() string { return e.Advice }

// Check returns the first reason why workers for the queues, of which there is at least one,
// cannot run the play: an [*Error], or the wrapped error of a flow. Of the work that depends
// on a result, it sees only what follows a success without output.
func Check(play *recipes.Play, selected func(string) bool, queues []string) error {
	w := newWalk(play, selected)
	w.guesses = true
	w.contact = func(c contact) error {
		owners := cmp.Or(c.ownerQueue, queues[0])
		switch {
		case c.queue == "":
		case c.purpose == delegated && c.queue != owners:
			return &Error{
				Stage: c.stage, Host: c.owner, Task: c.task,
				Reason: fmt.Sprintf("it is delegated from task queue %s to %s, which is in queue %s", owners, c.host.Name, c.queue),
				Advice: "give both hosts the same " + durable.QueueVariable + ", or move the task to a stage that runs on " + c.host.Name,
			}
		case !slices.Contains(queues, c.queue):
			return &Error{
				Stage: c.stage, Host: cmp.Or(c.owner, c.host.Name), Task: c.task,
				Reason: fmt.Sprintf("%s is in task queue %s, but the run has started with only %s", c.host.Name, c.queue, strings.Join(queues, ", ")),
				Advice: "include an inventory host of queue " + c.queue + " in the run, or set the " + durable.QueueVariable + " of " + c.host.Name + " to one of the run's queues",
			}
		}
		return nil
	}
	w.sharing = func(stage string, f *program.Flow) error {
		var invalid error
		err := f.Sharing.Distributable(func(h inventory.Host) string {
			queue, err := Queue(h)
			invalid = cmp.Or(invalid, err)
			return cmp.Or(queue, queues[0])
		}, len(queues) > 1)
		if err = cmp.Or(invalid, err); err != nil {
			return fmt.Errorf("cannot distribute the run: stage %s: %w", stage, err)
		}
		return nil
	}
	return w.run()
}
