package packages

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// choice stands for one task for each package manager.
type choice struct {
	manager Manager // empty means the host's, whose name is then the probe's first line
	with    func(Manager) (tasks.Task, error)

	environment map[string]string
}

func (c choice) validate() error {
	for _, name := range slices.Sorted(maps.Keys(c.environment)) {
		if !login.IsName(name) {
			return fmt.Errorf("packages: %q is not the name of an environment variable", name)
		}
	}
	if c.manager == "" {
		return nil
	}
	if !slices.Contains(owners, c.manager) {
		return fmt.Errorf("packages: unknown package manager %q: want %s, %s, %s, %s or %s", c.manager, APT, DNF, APK, Zypper, Pacman)
	}
	_, err := c.with(c.manager)
	return err
}

// task returns a task that does nothing in place of an invalid one, which plan reports.
func (c choice) task(m Manager) tasks.Task {
	if t, err := c.with(m); err == nil {
		return t
	}
	return installer.Read{}
}

func (c choice) probe() sh.Script {
	if c.manager != "" {
		return login.Exports(c.environment) + c.task(c.manager).Probe()
	}
	var all []branch
	for _, m := range owners {
		all = append(all, branch{m, sh.Cmd("echo", string(m)) + "\n" + c.task(m).Probe()})
	}
	return login.Exports(c.environment) + ask(all...)
}

func (c choice) question() tasks.Question {
	if c.manager == "" || len(c.environment) > 0 {
		return tasks.Question{}
	}
	return tasks.QuestionOf(c.task(c.manager))
}

// chosen returns the host's manager, and the line of the probe's output that names it. It assumes
// apt while there is no output.
func (c choice) chosen(got string) (m Manager, head string) {
	if c.manager != "" {
		return c.manager, ""
	}
	first, _, _ := strings.Cut(cmp.Or(got, string(APT)), "\n")
	return Manager(first), first + "\n"
}

func (c choice) effects(got string) tasks.Effects {
	m, head := c.chosen(got)
	declared := c.task(m).(tasks.Declarer).Effects(strings.TrimPrefix(got, head))
	return effect.After(string(login.Exports(c.environment)), effect.Section(head, declared))
}

func (c choice) sample() (before, after string) {
	m, head := c.chosen("")
	before, after = c.task(m).(tasks.Sampler).Sample()
	return head + before, head + after
}

func (c choice) plan(got string) (Manager, tasks.Change, error) {
	m, head := c.chosen(got)
	rest, named := strings.CutPrefix(got, head)
	if m == unmanaged {
		return m, tasks.Change{}, errUnmanaged
	} else if !named || !slices.Contains(owners, m) {
		return m, tasks.Change{}, fmt.Errorf("the probe printed %q, want the name of a package manager", got)
	}
	t, err := c.with(m)
	if err != nil {
		return m, tasks.Change{}, &tasks.FinalError{Err: err}
	}
	change, err := t.Plan(rest)
	exports := login.Exports(c.environment)
	for i := range change.Steps {
		change.Steps[i].Do = login.Umask + exports + change.Steps[i].Do
		if change.Steps[i].Preview != "" {
			change.Steps[i].Preview = exports + change.Steps[i].Preview
		}
	}
	return m, change, err
}
