package kernelstate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Sysctl is a setting in a sysctl.conf(5) file, and in the running kernel. A module runs its
// [Sysctl.Tasks]; it is also a task that does the work of all.
type Sysctl struct {
	Name, Value string
	File        string // empty means /etc/sysctl.conf
	Absent      bool
	Lenient     bool // the kernel need not have it, or take the value
	Reload      bool // load the file if it changes, or if the kernel has another value
	Live        bool // set the value first
}

func (s Sysctl) setting() setting {
	value := strings.TrimSpace(s.Value)
	switch strings.ToLower(value) {
	case "y", "yes", "on", "t", "true":
		value = "1"
	case "n", "no", "off", "f", "false":
		value = "0"
	}
	return setting{Name: strings.TrimSpace(s.Name), Value: value, Absent: s.Absent}
}

// Validate checks the name and the value.
func (s Sysctl) Validate() error {
	switch s := s.setting(); {
	case s.Name == "" || strings.ContainsAny(s.Name, "=\n") || strings.Contains(s.Value, "\n"):
		return fmt.Errorf("%q = %q is not a valid setting", s.Name, s.Value)
	case !s.Absent && s.Value == "":
		return errors.New("value must not be empty")
	}
	return nil
}

func (s Sysctl) program() sh.Script { return "sysctl" + hosttask.If(s.Lenient, " -e") }

func (s Sysctl) edit() textfile.Edit {
	edit := textfile.Edit{Path: cmp.Or(s.File, "/etc/sysctl.conf"), Editor: s.setting(), ByUmask: true}
	if s.Reload {
		edit.Then = "p=" + hostfile.Path{Name: edit.Path}.Word() + "\n" + strictly(s.program()+` -p "$p"`)
		edit.Besides = reloads.Of(edit.Path)
	}
	return edit
}

// around returns the tasks before and after the edit. Each may be missing.
func (s Sysctl) around() (before, after *parameter) {
	own, edit := s.setting(), s.edit()
	if s.Live && !s.Absent { // first, so that a rejected value does not get into the file
		set := strictly(s.program() + " -w " + sh.Word(own.Name+"="+own.Value))
		before = &parameter{Name: own.Name, Value: own.Value, Set: set, Optional: true, Lenient: s.Lenient, File: edit.Path}
	}
	if s.Reload && !s.Absent && !(s.Live && s.Lenient) { // then the value is set, or may stay as it is
		after = &parameter{Name: own.Name, Value: own.Value, Set: edit.Then, Optional: s.Lenient, Lenient: s.Lenient, File: edit.Path}
	}
	return before, after
}

// Tasks returns the parts, in their order.
func (s Sysctl) Tasks() (all []tasks.Task) {
	before, after := s.around()
	if before != nil {
		all = append(all, *before)
	}
	all = append(all, s.edit())
	if after != nil {
		all = append(all, *after)
	}
	return all
}

// running returns a task for the running kernel, or nil. Both have the same probe and the same model.
func (s Sysctl) running() *parameter { return cmp.Or(s.around()) }

func (s Sysctl) String() string { return "sysctl " + s.setting().Name }

// fileFollows is the line between the kernel's value and the file.
const fileFollows = "file:\n"

func split(got string) (kernel, file string) {
	kernel, file, _ = strings.Cut("\n"+got, "\n"+fileFollows)
	return (kernel + "\n")[1:], file
}

// Probe prints the kernel's value if that matters, and the file.
func (s Sysctl) Probe() (script sh.Script) {
	if p := s.running(); p != nil {
		script = sh.Subshell(p.Probe()) + " || exit\n"
	}
	return script + "printf " + sh.Word(fileFollows) + "\n" + s.edit().Probe()
}

// Sample simulates a host that has neither the value nor the file.
func (s Sysctl) Sample() (before, after string) {
	if p := s.running(); p != nil {
		before, after = p.Sample()
	}
	without, with := s.edit().Sample()
	return before + fileFollows + without, after + fileFollows + with
}

// Plan returns the steps of the parts, but for those that an earlier one makes unnecessary.
func (s Sysctl) Plan(got string) (tasks.Change, error) {
	kernel, file := split(got)
	var set, loaded tasks.Change
	var unknown error
	before, after := s.around()
	if before != nil {
		set, _ = before.Plan(kernel) // it is optional
	}
	if after != nil {
		loaded, unknown = after.Plan(kernel)
	}
	c, err := s.edit().Plan(file)
	if c.Empty() && (set.Empty() || set.Always) {
		c.Steps = loaded.Steps
	}
	c.Steps, c.Always = slices.Concat(set.Steps, c.Steps), set.Always || loaded.Always
	if c.Empty() {
		c.Tentative = cmp.Or(c.Tentative, set.Tentative, loaded.Tentative)
	}
	return c, cmp.Or(err, unknown)
}

// Effects are those of the parts.
func (s Sysctl) Effects(got string) effect.Effects {
	kernel, file := split(got)
	edit := s.edit()
	if c, err := edit.Plan(file); err == nil && c.Empty() {
		edit.Besides = nil
	}
	parts := []effect.Effects{edit.Effects(file)}
	if p := s.running(); p != nil {
		parts = append(parts, p.Effects(kernel))
	}
	var modeled, declared effect.Effects
	except := func(all, some []effect.Resource) []effect.Resource {
		return slices.DeleteFunc(slices.Clone(all), func(r effect.Resource) bool { return slices.Contains(some, r) })
	}
	for _, part := range parts {
		_, rest := effect.ModelOf(part)
		modeled.Reads, declared.Reads = append(modeled.Reads, except(part.Reads, rest.Reads)...), append(declared.Reads, rest.Reads...)
		modeled.Alters, declared.Alters = append(modeled.Alters, except(part.Alters, rest.Alters)...), append(declared.Alters, rest.Alters...)
		modeled = effect.With(modeled, effect.TraitsOf(part))
	}
	e := effect.WithModel(modeled, s)
	e.Reads, e.Alters = append(e.Reads, declared.Reads...), append(e.Alters, declared.Alters...)
	return e
}

// Predict implements [effect.Model].
func (s Sysctl) Predict(got string, state effect.State) (_ string, err error) {
	kernel, file := split(got)
	if p := s.running(); p != nil {
		if kernel, err = p.Predict(kernel, state); err != nil {
			return "", err
		}
	}
	file, err = s.edit().Predict(file, state)
	return kernel + fileFollows + file, err
}

// Apply implements [effect.Model].
func (s Sysctl) Apply(got string, state effect.State) error {
	kernel, file := split(got)
	if err := s.edit().Apply(file, state); err != nil || s.running() == nil {
		return err
	}
	if c, _ := s.running().Plan(kernel); c.Empty() {
		return nil
	}
	return s.running().Apply(kernel, state)
}
