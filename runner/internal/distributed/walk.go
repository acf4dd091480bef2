package distributed

import (
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// purpose is why a run contacts a host.
type purpose int

const (
	works     purpose = iota // it is a host of the stage
	created                  // by the stage
	delegated                // it runs a step of the owner
	queried                  // by a deferred task of the owner
	asked                    // for a fact
	listed                   // it is only in the inventory
)

// contact is one use of a host.
type contact struct {
	purpose     purpose
	host        *inventory.Host
	queue       string
	stage, task string // empty if it belongs to none

	owner, ownerQueue string // of the task
}

// walk visits the selected work of a play, in the same order in every process. Its
// functions may be nil, except contact.
type walk struct {
	play     *recipes.Play
	selected func(string) bool

	guesses   bool // also visit the steps that follow the two usual results of a task
	inventory bool // end with all selected hosts of the inventory

	contact func(contact) error
	stage   func(s *recipes.Stage, late *program.Step)
	part    func(segment int, rolling bool, p *program.Part)
	step    func(s *program.Step, on *inventory.Host)
	sharing func(stage string, f *program.Flow) error // once for each Sharing

	queues map[string]string // by host
	shared map[any]bool
}

func newWalk(play *recipes.Play, selected func(string) bool) *walk {
	if selected == nil {
		selected = func(string) bool { return true }
	}
	return &walk{play: play, selected: selected, queues: map[string]string{}, shared: map[any]bool{}}
}

// needs returns the facts that the run asks for.
func (w *walk) needs() []recipes.Need {
	return slices.DeleteFunc(slices.Clone(w.play.Needs()), func(n recipes.Need) bool { return !n.All && !w.selected(n.Host.Name) })
}

func (w *walk) run() error {
	for _, s := range w.play.Stages {
		if err := w.visitStage(s); err != nil {
			return err
		}
	}
	for _, n := range w.needs() {
		if err := w.visitHost(&contact{purpose: asked, host: &n.Host}); err != nil {
			return err
		}
	}
	if !w.inventory || w.play.Inventory == nil {
		return nil
	}
	hosts := w.play.Inventory.Hosts()
	for i := range hosts {
		if w.selected(hosts[i].Name) {
			if err := w.visitHost(&contact{purpose: listed, host: &hosts[i]}); err != nil {
				return err
			}
		}
	}
	return nil
}

// lowered is how many hosts are lowered at a time. The steps of 100,000 take a gigabyte.
const lowered = 64

// lateStep returns the flow that chooses a stage's hosts when it starts, or nil. It lowers no host.
func lateStep(s *recipes.Stage) *program.Step {
	bare := *s
	bare.Hosts = nil
	return program.Unwrap(bare.Handle())[0].Late
}

func (w *walk) visitStage(s *recipes.Stage) error {
	some, late := *s, lateStep(s)
	if w.stage != nil {
		w.stage(s, late)
	}
	hosts := slices.DeleteFunc(slices.Clone(s.Hosts), func(h *recipes.Host) bool { return !w.selected(h.Name) })
	if late != nil { // it chooses their order when it starts, perhaps at random
		slices.SortFunc(hosts, func(a, b *recipes.Host) int { return strings.Compare(a.Name, b.Name) })
		if err := w.visitFlow(s.Name, late.Flow); err != nil {
			return err
		}
	}
	for i := range s.Creates {
		if err := w.visitHost(&contact{purpose: created, host: &s.Creates[i], stage: s.Name}); err != nil {
			return err
		}
	}
	for some.Hosts = range slices.Chunk(hosts, lowered) {
		segments := program.Unwrap(some.Handle())
		for _, h := range some.Hosts {
			if err := w.visitWork(contact{purpose: works, host: &h.Host, stage: s.Name}, segments); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *walk) visitWork(owner contact, segments []program.Segment) error {
	if err := w.visitHost(&owner); err != nil {
		return err
	}
	for i, segment := range segments {
		p := segment.Parts[owner.host.Name]
		if p == nil {
			continue
		}
		if w.part != nil {
			w.part(i, segment.Rolling, p)
		}
		for _, steps := range [...][]*program.Step{p.Before, p.Work, p.After, p.Gate, p.End} {
			if err := w.visitSteps(&owner, steps, w.guesses); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *walk) visitSteps(owner *contact, steps []*program.Step, guesses bool) error {
	for s := range program.Walk(steps...) {
		if err := w.visitStep(owner, s); err != nil {
			return err
		}
		if s.Branch == nil || !guesses {
			continue
		}
		for _, changed := range []bool{false, true} {
			var e program.Expansion
			_ = fault.Protect(func() (err error) { // the run reports the errors of real results
				e, err = s.Branch.Expand(program.Result{Changed: changed})
				return err
			})
			if err := w.visitSteps(owner, e.Steps, false); err != nil { // a branch may add itself
				return err
			}
		}
	}
	return nil
}

func (w *walk) visitStep(owner *contact, s *program.Step) error {
	c := contact{purpose: delegated, host: owner.host, stage: owner.stage, task: s.Title, owner: owner.host.Name, ownerQueue: owner.queue}
	if s.On != nil {
		c.host = s.On
		if err := w.visitHost(&c); err != nil {
			return err
		}
	}
	if w.step != nil {
		w.step(s, c.host)
	}
	for i := 0; s.Query != nil && i < len(s.Query.From); i++ {
		c.purpose, c.host = queried, &s.Query.From[i]
		if err := w.visitHost(&c); err != nil {
			return err
		}
	}
	return w.visitFlow(owner.stage, s.Flow)
}

func (w *walk) visitFlow(stage string, f *program.Flow) error {
	if f == nil || f.Sharing == nil || w.sharing == nil {
		return nil
	}
	key := any(f.Sharing)
	if !reflect.ValueOf(key).Comparable() {
		key = [2]string{stage, f.Name}
	}
	if w.shared[key] {
		return nil
	}
	w.shared[key] = true
	return w.sharing(stage, f)
}

// visitHost sets the contact's queue.
func (w *walk) visitHost(c *contact) (err error) {
	var known bool
	c.queue, known = w.queues[c.host.Name]
	if !known {
		c.queue, err = Queue(*c.host)
		if err != nil {
			return err
		}
		w.queues[c.host.Name] = c.queue
	}
	return w.contact(*c)
}
