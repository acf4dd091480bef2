package interp

import (
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Stop is a task that the host of an [Analysis] comes to. It is only valid during the visit.
type Stop struct {
	Title string
	Place value.Place
	View  *vars.View

	// LoopVars has the variables of the task's loop. They are unknown, except in the stops from
	// [Stop.Items].
	LoopVars []string

	analysis *Analysis
	call     *call
	at       guardedScope
}

func (s *Analysis) stop(t *project.Task, at guardedScope) {
	s.stops++
	stop := Stop{Place: t.Place, analysis: s, at: at}
	if at.loop != nil {
		stop.LoopVars = at.loop.names()
	}
	stop.call = s.call(s.w, t, at, at.anyItem(), s.assumed(at))
	stop.Title = titleOf(t, at.sc, stop.call.view)
	stop.View = stop.call.view
	if jinja.IsTemplate(t.Name) { // the view must not have evaluated anything yet
		stop.call.newView()
		stop.View = stop.call.view
	}
	s.visit(stop)
}

// Items returns a stop for each item of the task's loop, or the stop itself if there is no loop.
func (p Stop) Items() (all []Stop) {
	s := p.analysis
	t := p.call.task
	if t.Loop == nil {
		return []Stop{p}
	}
	items, _ := s.items(s.w, t, p.at)
	for _, locals := range items {
		item := p
		item.call = s.call(s.w, t, p.at, locals, s.assumed(p.at))
		item.View = item.call.view
		item.LoopVars = nil
		all = append(all, item)
	}
	return all
}

// Hidden reports whether the task has no_log.
func (p Stop) Hidden() bool { return p.at.sc.keywords.NoLog != nil && p.fresh().hasNoLog() }

// Doubts reports whether the task may run, and what is in doubt about that.
func (p Stop) Doubts() (doubts []vars.Doubt, runs bool) {
	return p.analysis.judge(p.analysis.w, p.at, p.call.locals)
}

// fresh returns the call with another view, since the stop's own must not have evaluated anything yet.
func (p Stop) fresh() *call {
	c := *p.call
	c.newView()
	return &c
}

// Writes reports whether the task may write a file.
func (p Stop) Writes() bool {
	t := p.call.task
	return t.Module != "" && !p.analysis.run.onlyReads(t)
}

// Arguments returns the task's module, and its arguments as they are written.
func (p Stop) Arguments() (module string, all value.Node) {
	t := p.call.task
	all = value.Node{Kind: value.Mapping, Place: t.Place}
	for _, args := range t.Args {
		if args.Kind != value.Mapping && len(all.Pairs) == 0 {
			return t.Module, args
		}
		all.Pairs = append(all.Pairs, args.Pairs...)
	}
	return t.Module, all
}

// Destination is a path that a task writes.
type Destination struct {
	Path  string // has an asterisk for each part that is not known
	Cause string // what those depend on; empty if there are none
}

// Destinations returns what the task's arguments say that it writes.
func (p Stop) Destinations() (all []Destination) {
	c := p.fresh()
	given, err := c.knownArguments()
	for _, dest := range writtenPaths(c, given) {
		all = append(all, Destination{Path: dest})
	}
	if len(all) == 0 && isUnknown(err) {
		_, args := p.Arguments()
		for _, e := range args.Pairs {
			if namesDestination(c, e.Key) {
				all = append(all, Destination{newNameMatcher(c, true).pattern(e.Value), causeOf(err)})
			}
		}
	}
	src, _ := given.Lookup("src")
	name, _ := src.(string)
	for _, d := range slices.Clone(all) { // it may be a directory
		switch module := c.task.Module; {
		case name != "" && (module == "template" || module == "copy" && !p.copiesTree(name)):
			all = append(all, Destination{path.Join(d.Path, path.Base(name)), d.Cause})
		case slices.Contains([]string{"copy", "unarchive", "synchronize", "git"}, module) && (name != "" || module == "git"):
			all = append(all, Destination{path.Join(d.Path, "*"), "the files that " + module + " brings"})
		}
	}
	return all
}

// KeepsExisting reports whether the task may leave an existing file as it is, whatever its content.
func (p Stop) KeepsExisting() bool {
	if module := p.call.task.Module; module != "copy" && module != "template" {
		return false
	}
	c := p.fresh()
	_, args := p.Arguments()
	force, isWritten := args.Get("force")
	given, _ := c.knownArguments() // the caller meets the error again
	if v, known := given.Lookup("force"); known {
		force = vars.Written(v)
	} else if !isWritten {
		return false
	}
	k := keyword.Evaluator{View: c.view}
	return !k.Bool(&force, true) || k.Err != nil
}

func (p Stop) copiesTree(src string) bool {
	found, _ := p.fresh().view.Find("files", src) // a run reports a missing one
	info, err := os.Stat(found)
	return err == nil && info.IsDir()
}

// Source is what a call of the module template renders.
type Source struct {
	Templates []string       // the file or, if that is not known, those that it may be
	Cause     string         // what the choice depends on; empty if the file is known
	Options   map[string]any // for [vars.View.Render]
}

// Source returns the zero value for other modules.
func (p Stop) Source() (s Source) {
	if p.call.task.Module != "template" {
		return s
	}
	c := p.fresh()
	given, err := c.knownArguments()
	s.Options = map[string]any{}
	for key, v := range given.All {
		s.Options[fmt.Sprint(key)] = v
	}
	if src, known := s.Options["src"].(string); known {
		var found string
		found, err = c.view.Find("templates", src)
		if err == nil {
			s.Templates = []string{found}
			return s
		}
	}
	if isUnknown(err) { // a run reports other errors
		_, args := p.Arguments()
		src, _ := args.Get("src")
		s.Templates = newNameMatcher(c, true).files("templates", src)
		s.Cause = causeOf(err)
	}
	return s
}
