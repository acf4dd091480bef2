package files

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// reading is a task that only prints something.
type reading struct {
	Name   string
	Script sh.Script
	Ask    tasks.Question

	// Of is what it reads. It is empty if another task of the call covers that.
	Of []effect.Resource
}

func readingOf(name string, l hostfile.Look) reading {
	return reading{Name: name, Script: l.Probe(), Ask: l.Question(l.Probe(), ""), Of: effect.Path.Of(l.Path.String())}
}

// listing returns a reading of a directory and all that is in it.
func listing(name string, dir hostfile.Path, script sh.Script) reading {
	return reading{Name: name, Script: script, Of: effect.Tree.Of(dir.String())}
}

// searchedFor returns what a call of find reads.
func searchedFor(c *module.Call, dirs []string) (all []effect.Resource) {
	patterns := c.Strings("patterns")
	if len(patterns) == 0 || c.Bool("use_regex", false) || strings.ContainsAny(strings.Join(patterns, ""), `[\/`) {
		return effect.Tree.Of(dirs...)
	}
	for _, dir := range dirs {
		for _, pattern := range patterns {
			all = append(all, effect.Matching.Of(dir+"/"+pattern)...)
		}
	}
	return all
}

func (r reading) String() string                  { return r.Name }
func (r reading) Probe() sh.Script                { return r.Script }
func (r reading) Question() tasks.Question        { return r.Ask }
func (r reading) Sample() (before, after string)  { return "", "" }
func (reading) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// Effects says that no value is trusted after a command, and that more may turn up where little was found.
func (r reading) Effects(got string) effect.Effects {
	if len(r.Of) == 0 {
		return effect.Effects{}
	}
	reads, traits := slices.Clone(r.Of), effect.Value
	f, _, err := hostfile.Parse(got)
	for i, of := range r.Of {
		switch {
		case path.IsAbs(of.Name):
		case err == nil:
			reads[i].Name = f.At
		default: // only the host knows where that is
			reads[i] = effect.Resource{Kind: effect.Anything}
		}
		if of.Kind != effect.Path {
			traits |= effect.Preempted
		}
	}
	if got == "" || hostfile.Missing(got) {
		traits |= effect.Missing
	}
	return effect.With(effect.Effects{Reads: reads}, traits)
}

// doer is Do or DoLocal.
type doer func(...tasks.Task) (module.Outcome, error)

// look returns what is at a path.
func (do doer) look(l hostfile.Look) (hostfile.File, error) {
	return do.found(readingOf("read "+l.Path.String(), l))
}

// errSupposed is the error of a reading while a check only collects the tasks of a waiting call.
var errSupposed = errors.New("the path has not been read")

// found returns the file that the probe of a reading prints.
func (do doer) found(r tasks.Task) (hostfile.File, error) {
	o, err := do(r)
	if err == nil && o.Planned {
		err = errSupposed
	}
	if err != nil {
		return hostfile.File{}, err
	}
	f, _, err := hostfile.Parse(o.After)
	return f, err
}
