package recipes

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// Step is a task in its place among a host's work. Its methods set the task's options and
// return the step, so they combine:
//
//	h.Task(t).As("postgres").Timeout(time.Minute).Retry(3, time.Second).Notify(reload)
//
// An invalid option fails the build. The zero Step stands for a task that the role has left out: it
// is skipped, has changed nothing, and ignores options.
type Step struct {
	host    *Host
	title   string
	options *options
}

// options are the settings of a [Step] that [Work] has no field for.
type options struct {
	name          string // of its result
	user          string
	on            *inventory.Host
	ignoreFailure bool
	editedLate    program.Caller // see [stepid.Step.EditedLate]
	recognition

	condition string          // numbered among its namesakes; empty without [Step.IfChanged]
	marker    *program.Marker // see [options.conditionMarker]
	causes    []Step          // whose change meets the condition
	triggers  []*options      // of the steps whose condition its change meets

	flush program.Flush // see [Work.flush]
}

// Task appends a task, and returns its step for options and for [Host.After].
//
// Unlike [Host.Do], it always appends, so a host can do the same thing twice, or stop a
// service and start it again later.
func (h *Host) Task(t tasks.Task) Step {
	if isNilTask(t) {
		h.addErrorAt(program.CallSite(), errNilTask)
		return Step{}
	}
	h.steps++
	s := Step{h, t.String(), &options{}}
	s.options.name = program.ResultName(s.title, fmt.Sprintf("%s, task %d", h.place, h.steps))
	s.options.position = s.options.name
	if h.varies {
		s.options.calls = fmt.Sprint(program.UserStack()) // a helper may add unrelated tasks from one line
	}
	if caller := program.CallSite(); h.accepts(t, caller) {
		h.append(Work{Task: t, options: s.options, caller: caller})
	}
	return s
}

// edit calls set with the step's work, and reports its error.
func (s Step) edit(set func(*Work) error) Step {
	if s.host == nil {
		return s
	}
	for i, w := range slices.Backward(s.host.Work) {
		if w.options == s.options {
			if s.host.isClosed() {
				s.host.noteLost("an option of " + s.title)
			}
			if s.host.followsResult() {
				s.options.editedLate = program.UserSite()
			}
			if err := set(&s.host.Work[i]); err != nil {
				s.host.addErrorAt(w.caller, fmt.Errorf("%s: %w", s.title, err))
			}
			return s
		}
	}
	if s.host.expanding && len(s.host.errs) == 0 { // otherwise the task was invalid
		s.host.AddError(fmt.Errorf("%s: a function of After can only use the options of its own tasks", s.title))
	}
	return s
}

// Notify makes the handlers run if the task changes the host. It ignores a nil handler, such as one
// that is only declared on other hosts.
func (s Step) Notify(handlers ...*Handler) Step {
	return s.edit(func(w *Work) error {
		w.notify(handlers)
		return nil
	})
}

// Timeout limits each run of the task's probe or apply script. A script that takes longer
// is killed, and the attempt fails. 0 means the run's default.
func (s Step) Timeout(d time.Duration) Step {
	return s.edit(func(w *Work) error {
		w.Limits.Timeout = d
		return Limits{Timeout: d}.validate()
	})
}

// Retry gives the task that many attempts in all. The delay before the second one doubles
// with each further attempt, up to a minute; 0 means a second.
func (s Step) Retry(attempts int, delay time.Duration) Step {
	return s.edit(func(w *Work) error {
		w.Limits.Tries, w.Limits.Pause = attempts, delay
		return Limits{Tries: attempts, Pause: delay}.validate()
	})
}

// On delegates the task to another host, as [Delegated] describes. Its result and its
// handlers remain those of the step's own host.
func (s Step) On(other inventory.Host) Step {
	return s.edit(func(w *Work) error {
		if _, already := w.Task.(Delegated); already {
			return errAlreadyDelegated
		}
		if other.Name == "" {
			return errors.New("the host to delegate to has no name")
		}
		s.options.on = &other
		s.host.noteDelegation(*w)
		s.host.noteLocalWork(*w)
		return nil
	})
}

// As runs the task's probe and apply scripts as another user, with that user's home
// directory. hrun must run as root there, or be allowed to use sudo without a password.
// Empty means the user that hrun runs as.
func (s Step) As(user string) Step {
	return s.edit(func(*Work) error {
		s.options.user = user
		return runas.Check(user)
	})
}

// Tags adds tags to the task; see [Filter].
func (s Step) Tags(tags ...string) Step {
	return s.edit(func(w *Work) error {
		w.tags = [][]string{slices.Concat(w.tagSets()[0], tags)}
		s.host.play.declareTags(tags)
		return checkTags(tags)
	})
}

// IgnoreFailure lets the host go on if the task fails. The failure is reported as
// rescued, and is part of the task's [Result]. In a recipe, a failed script still counts as a
// change for [Step.Notify] and [Step.IfChanged], since it may have done part of its work.
func (s Step) IgnoreFailure() Step {
	return s.edit(func(*Work) error {
		s.options.ignoreFailure = true
		return nil
	})
}

// IfChanged runs the task only if one of the earlier steps of its host and stage has
// changed the host. Like a handler, the task is recorded as pending before that change
// starts, and stays so until it has succeeded or its failure is ignored: after a crash or a failure, the next run
// does it, although the other steps have nothing left to change.
func (s Step) IfChanged(earlier ...Step) Step {
	return s.edit(func(w *Work) error {
		if s.options.condition == "" {
			s.options.condition = s.host.newCondition(s.title)
		}
		position := func(o *options) int {
			return slices.IndexFunc(s.host.Work, func(w Work) bool { return w.options == o })
		}
		for _, e := range earlier {
			if e.host == nil {
				continue
			}
			if e.host != s.host || position(e.options) >= position(s.options) {
				return errors.New("IfChanged needs an earlier task of the same host and stage")
			}
			e.edit(func(*Work) error {
				e.options.triggers = append(e.options.triggers, s.options)
				s.options.causes = append(s.options.causes, e)
				return nil
			})
		}
		if len(earlier) == 0 {
			return errors.New("IfChanged needs at least one task")
		}
		return nil
	})
}

// newCondition returns the title of a task's condition, which saved plans hold.
func (h *Host) newCondition(title string) string {
	base := h.within + title
	if h.conditions == nil {
		h.conditions = map[string]int{}
	}
	name := base
	for h.conditions[name] > 0 {
		h.conditions[base]++
		name = fmt.Sprintf("%s (%d)", base, h.conditions[base])
	}
	h.conditions[name] = 1
	return name
}
