package kernelstate

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

const (
	modules    effect.Kind = "kernel module"
	parameters effect.Kind = "kernel parameter" // by their paths
	reloads    effect.Kind = "sysctl reload"    // by the file
)

func (l loaded) Effects(got string) effect.Effects {
	e := effect.Manages(modules.Of(strings.ReplaceAll(l.Name, "-", "_")))
	if got != "loaded\n" && !l.Absent { // a line there may replace it with a command
		e.Reads = append(e.Reads, effect.Path.Of("/etc/modprobe.d/"+l.Name+".conf")...)
	}
	return e
}

func (p parameter) resource() effect.Resource {
	return effect.Resource{Kind: parameters, Name: p.path()}
}

func (p parameter) Effects(got string) effect.Effects {
	own := []effect.Resource{p.resource()}
	e := effect.WithModel(effect.Effects{Reads: slices.Concat(own, reloads.Of(p.File)), Alters: own}, p)
	if got == "unknown\n" {
		e.Reads = append(e.Reads, modules.All()...)
	}
	return e
}

func (p parameter) Predict(got string, s effect.State) (string, error) {
	if got == "unknown\n" {
		return got, nil
	}
	set, _, err := s.Value(p.resource())
	if err != nil {
		return "", err
	}
	reloaded, err := p.reloaded(s)
	value := cmp.Or(set, reloaded)
	if err != nil || value == "" {
		return got, err
	}
	// The kernel may refuse a value, or spell it in its own way.
	p.Value = value
	if c, _ := p.Plan(got); c.Always || reloaded != "" && reloaded != value {
		return "", effect.ErrUnpredictable
	}
	return "is " + value + "\n", nil
}

// reloaded returns the value that a planned reload of the file sets, or "".
func (p parameter) reloaded(s effect.State) (string, error) {
	if planned, err := s.Alters(effect.Resource{Kind: reloads, Name: p.File}); err != nil || !planned {
		return "", err
	}
	if !path.IsAbs(p.File) {
		return "", effect.ErrUnpredictable
	}
	f, err := s.Stat(p.File)
	if err != nil || f.Type != effect.Regular {
		return "", err
	}
	content, err := s.Content(f)
	if err == nil && !content.HasText {
		err = effect.ErrUnpredictable
	}
	return valueIn(content.Text, p.Name), err
}

func (p parameter) Apply(_ string, s effect.State) error {
	s.SetValue(p.resource(), p.Value)
	return nil
}
