package recipes

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// Host holds the ordered tasks and the handlers of one host in one stage.
type Host struct {
	inventory.Host
	Work     []Work
	Handlers []*Handler // in the order of declaration
	Rolling  *Rolling   // see [Host.RollingUpdate]

	play     *Play // nil if the host is not part of a play
	faults   []error
	reported map[string]bool // the errors that the play has, by text
	index    workIndex

	flushes, messages int

	tags   []string              // for the tasks that are being added
	tagged map[string][][]string // by task name; see tagSets
}

// Work is a task with its limits and the handlers to notify if it changes the
// host.
type Work struct {
	Task   tasks.Task
	Notify []*Handler
	Limits Limits
}

// validator is a task that can check its fields without a host.
type validator interface{ Validate() error }

func newHost(in inventory.Host) *Host { return &Host{Host: in} }

func (h *Host) fault(err error) { h.faults = append(h.faults, err) }

// Fault is like [Play.Fault], and adds the host's name to the error.
func (h *Host) Fault(err error) { h.fault(err) }

// Do appends tasks, which run in order.
func (h *Host) Do(ts ...tasks.Task) {
	for _, t := range ts {
		h.DoThen(t)
	}
}

// DoThen appends a task that notifies the handlers if it changes the host. An
// identical task is added only once, so two roles can require the same thing. A
// different task with the same name fails the build.
func (h *Host) DoThen(t tasks.Task, notify ...*Handler) {
	h.add(Work{Task: t, Notify: notify})
}

func (h *Host) add(added Work) {
	t := added.Task
	if err := revealed(t); err != nil {
		h.fault(err) // dropped later if the play has no secret
	}
	if v, ok := t.(validator); ok {
		if err := v.Validate(); err != nil {
			h.fault(fmt.Errorf("%s: %w", t, err))
			return
		}
	}
	if i := h.index.find(h.Work, t.String()); i >= 0 {
		w := h.Work[i]
		one, ok := unified(w.Task, t)
		if !ok {
			h.fault(fmt.Errorf("two different tasks are called %q", t))
			return
		}
		if w.Limits != added.Limits {
			h.fault(fmt.Errorf("%s is added twice with different limits", t))
			return
		}
		h.Work[i].Task = one
		h.setTagSets(t, append(h.tagSets(t), h.tags)...)
		for _, n := range added.Notify {
			if !slices.Contains(w.Notify, n) {
				h.Work[i].Notify = append(h.Work[i].Notify, n)
			}
		}
		return
	}
	if late, ok := t.(Late); ok {
		added.Task = late.revealed(h.play)
	}
	h.setTagSets(t, h.tags)
	added.Notify = slices.Clone(added.Notify)
	h.Work = append(h.Work, added)
}
