package initsys

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// definitions returns the files that may define the service. The first is the place of a mask.
func (s service) definitions() (files []string) {
	directories := []string{"/etc/systemd/system", "/run/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"}
	if s.Scope != "system" {
		directories = []string{"/etc/systemd/user", "/usr/lib/systemd/user"}
	}
	names := []string{s.Unit()}
	if template, instance, ok := strings.Cut(s.Unit(), "@"); ok {
		names = append(names, template+"@"+path.Ext(instance))
	}
	for _, directory := range directories {
		for _, name := range names {
			files = append(files, path.Join(directory, name))
		}
	}
	return append(files, "/etc/init.d/"+strings.TrimSuffix(s.Name, ".service"))
}

// resource names the unit as systemd does, so that a task finds it under any alias.
func (s service) resource(got string) effect.Resource {
	name := values(got)["Id"]
	if name == "" {
		name = s.Unit()
	}
	if s.Scope != "system" {
		name = s.Scope + " " + name
	}
	return effect.Resource{Kind: effect.Unit, Name: name}
}

func (s service) Effects(got string) effect.Effects {
	files := s.definitions()
	e := effect.Manages([]effect.Resource{s.resource(got)})
	e.Reads = append(e.Reads, effect.Path.Of(files...)...)
	e = effect.WithModel(e, s)
	if s.Masked != "" {
		e.Alters = append(e.Alters, effect.Tree.Of(files[0])...)
	}
	return e
}

// ForecastMark is a line of a predicted output. Its other properties may be out of date.
const ForecastMark = "forecast=yes\n"

// Predict appends the properties that earlier tasks change. The later of two lines counts.
func (s service) Predict(got string, state effect.State) (string, error) {
	p := values(got)
	if p["LoadState"] == "not-found" { // a generator may make the unit from any file
		return "", effect.ErrUnpredictable
	}
	edited := ""
	for _, file := range s.definitions() {
		if altered, err := state.Alters(effect.Resource{Kind: effect.Path, Name: file}); err == nil && !altered {
			continue
		}
		// An edit leaves a unit running and enabled. A file that comes or goes may not.
		f, err := state.Lstat(file)
		if err != nil {
			return "", err
		}
		if f.Type != effect.Regular || p["LoadState"] != "loaded" {
			return "", effect.ErrUnpredictable
		}
		edited = ForecastMark
	}
	changes, _, err := state.Value(s.resource(got))
	return got + cmp.Or(changes, edited), err
}

func (s service) Apply(got string, state effect.State) error {
	p := values(got)
	c, err := s.Plan(got)
	if err != nil || !strings.HasPrefix(got, Systemd+"\n") || p["LoadState"] != "loaded" {
		return effect.ErrUnpredictable
	}
	active, file := p["ActiveState"], p["UnitFileState"]
	for _, step := range c.Steps {
		switch {
		case step.Field == "boot" && slices.Contains([]string{"enabled", "disabled"}, file):
			file = step.Want
		case step.Field != "state" || s.NoBlock || isOneShot(p):
			return effect.ErrUnpredictable
		case step.Want == Stopped:
			active = "inactive"
		default:
			active = "active"
		}
	}
	state.SetValue(s.resource(got), ForecastMark+"ActiveState="+active+"\nUnitFileState="+file+"\n")
	return nil
}

func isOneShot(properties map[string]string) bool {
	return properties["Type"] == "oneshot" && properties["RemainAfterExit"] != "yes"
}

// mayBeJob reports whether a unit may exit once its work is done. A simple service can be a job or a daemon.
// It counts as a daemon if systemd would start it again anyway, either when it exits or at boot.
func mayBeJob(properties map[string]string) bool {
	isPlain := slices.Contains([]string{"simple", "exec", "idle"}, properties["Type"]) && properties["RemainAfterExit"] != "yes"
	startsAgain := slices.Contains([]string{"always", "on-success"}, properties["Restart"]) || properties["UnitFileState"] == "enabled"
	return isOneShot(properties) || isPlain && !startsAgain
}

// RestoresState reports whether the change stops a service or starts a daemon, so that it does no work twice.
// An init script does not tell whether it is a daemon.
func (s service) RestoresState(got string) bool {
	c, _ := s.Plan(got) // an error has no steps
	switch {
	case !slices.ContainsFunc(c.Steps, func(step tasks.Step) bool { return step.Field == "state" }):
		return false
	case s.State == Started:
		return strings.HasPrefix(got, Systemd+"\n") && !mayBeJob(values(got))
	}
	return s.State == Stopped
}
