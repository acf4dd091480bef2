package lint

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/needs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
)

// The two methods here read more than [Checker.Check] does, and add to its findings. Theirs are never
// certain, since they evaluate no template as the run will.

// Follow adds what has to be installed for the includes whose templates can mean only one thing,
// such as "{{ role_path }}/tasks/install.yml".
func (c Checker) Follow(plays []*project.Play, known []Finding) []Finding {
	c.Candidates = func(v walk.Visit) ([]string, bool) {
		names, exact := (&review{play: v.Play}).expand(v, v.Target())
		if _, constant := v.RoleOptions(); !exact || !constant {
			return nil, false
		}
		return names, true
	}
	return extend(known, slices.DeleteFunc(c.Check(plays), func(f Finding) bool { return f.need == "" }))
}

// Survey fills a table with what the plays need. It reads all that their includes may mean, and their
// variables and template files. The checker must have a bridge.
func (c Checker) Survey(r Reviewer, plays []*project.Play, known []Finding, table *needs.Table) []Finding {
	r.Walker = c.Walker
	s := &survey{names: newReview(r), table: table, read: map[string]bool{}, listed: map[string]bool{}}
	c.Candidates = func(v walk.Visit) ([]string, bool) {
		names, _ := s.candidates(v)
		return names, false // so that each is visited once
	}
	s.names.Candidates = c.Candidates
	s.names.scanAll(plays)
	installed, err := c.Bridge.Core()
	table.Core.Installed = err == nil && !installed.IsTooOld()
	table.Surveyed = true

	s.texts = newCheck(c)
	s.texts.survey = s
	tasks := newCheck(c)
	tasks.survey = s
	tasks.texts = s.texts.texts
	tasks.plays(plays)
	for _, play := range plays {
		s.hosts(play)
	}
	s.variables(plays)
	s.settings()
	return extend(known, tasks.findings)
}

// extend appends the findings that are new, as uncertain ones.
func extend(known, more []Finding) []Finding {
	identity := func(f Finding) Finding {
		if f.need != "" && f.plugin != "" { // only a certain one names its task
			f.Problem = ""
		}
		return Finding{Place: f.Place, Problem: f.Problem, plugin: f.plugin}
	}
	seen := map[Finding]bool{}
	for _, f := range known {
		seen[identity(f)] = true
	}
	for _, f := range more {
		if !seen[identity(f)] {
			f.Certain = false
			known = append(known, f)
		}
	}
	return known
}

// survey is one [Checker.Survey]. The methods that a check calls do nothing for nil.
type survey struct {
	names  *review // has the variables, and finds files
	texts  *check  // reads what the run may never evaluate, so its findings do not count
	table  *needs.Table
	read   map[string]bool // template files, by path
	listed map[string]bool // plugins; see [survey.isNew]
}

// visit looks at the parts of a task that a check leaves out.
func (s *survey) visit(v walk.Visit) {
	if s == nil {
		return
	}
	s.names.play = v.Play
	s.gaps(v)
	s.actionGroups(v)
	s.values(v, value.Node{Items: v.Args})
	if v.Loop != nil {
		s.values(v, v.Loop.Items)
	}
	s.texts.values(false, v.Retries, v.Delay, v.Async, v.Poll, v.Timeout, v.Throttle, v.Port, v.Connection)
	own := []*value.Node{v.Vars}
	if r := v.Role; r != nil {
		own = append(own, r.Defaults, r.Vars, r.Params)
		s.role(v.Place, r.Name, r.Collection)
	}
	for _, n := range own {
		if n != nil {
			s.values(v, *n)
		}
	}
	switch v.Module {
	case "assert", "debug":
		s.texts.conditions(false, []value.Node{argument(v, "that", "var")})
	case "include_vars":
		s.names.readVariables(v, variableFiles(v), func(root value.Node) { s.values(v, root) })
	case "template":
		if slices.ContainsFunc(v.Args, setsDelimiters) {
			s.gap(v.Place, "a template with its own delimiters")
		}
		for _, pattern := range s.patterns(v, argument(v, "src")) {
			s.templates(v, pattern, "")
		}
	}
}

// gap records something whose needs are not known. It ignores "".
func (s *survey) gap(at value.Place, what string) {
	if s != nil && what != "" {
		s.table.AddGap(at.String(), what)
	}
}

// gaps records a task that may stand for more than the survey can read.
func (s *survey) gaps(v walk.Visit) {
	gap := func(format string, args ...any) {
		what := strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")
		if v.Place.Sealed {
			what = "an encrypted task"
		}
		s.table.AddGap(v.Place.String(), what)
	}
	switch {
	case v.IsGo():
		s.table.AddGap(s.texts.Loader.Shown(v.In.Dir), "a Go role, which may give a host other tasks")
	case v.Block == nil && jinja.IsTemplate(v.Action):
		gap("the module %s", v.Action)
	case v.Opaque && v.Err == nil:
		if _, complete := s.candidates(v); !complete {
			gap("%s %s", v.Module, v.Target().Text)
		}
	}
	for _, err := range append(v.Unread, v.Err) {
		missing, _ := errors.AsType[*project.NotFoundError](err)
		switch {
		case err == nil:
		case missing == nil || missing.Install == "":
			gap("%s %s, which names something that cannot be read", v.Module, v.Target().Text)
		case missing.Collection != "":
			s.role(v.Place, missing.Role, missing.Collection)
		default:
			s.table.AddRole(missing.Role, missing.Install)
		}
	}
}

// variables reads those of the plays and of the inventory.
func (s *survey) variables(plays []*project.Play) {
	if len(plays) == 0 {
		return
	}
	s.names.play = plays[0]
	top := walk.Visit{Task: &project.Task{Keywords: plays[0].Keywords}}
	for _, name := range sortedKeys(s.names.variables) {
		for _, d := range s.names.variables[name] {
			s.values(top, d.value)
		}
	}
	for _, name := range s.names.Roster.Names() { // the definitions have only a few of a fleet's values
		h, _ := s.names.Roster.Host(fmt.Sprint(name))
		for _, key := range sortedKeys(h.Vars) {
			s.values(top, s.names.Roster.Written(h, key))
		}
	}
}

// values reads the templates anywhere in a node, and the files that they load.
func (s *survey) values(v walk.Visit, n value.Node) {
	if n.Kind == value.Text && !n.Place.Sealed && !n.Secret {
		s.source(v, n.Place, source{text: n.Text}, "")
	}
	for _, item := range n.Items {
		s.values(v, item)
	}
	for _, e := range n.Pairs {
		s.values(v, e.Value)
	}
}

// source reads one template. Dir is that of its file, or "".
func (s *survey) source(v walk.Visit, at value.Place, text source, dir string) {
	uses := s.names.uses(text)
	if uses == nil {
		return
	}
	s.texts.addProblems(at, false, s.texts.problems(text))
	for _, use := range uses.Templates {
		s.templates(v, use.Name, dir)
	}
	if uses.Dynamic || len(uses.Templates) == 0 && slices.ContainsFunc(uses.Texts, func(text string) bool { return project.ShortName(text) == "template" }) {
		s.templates(v, "*", dir)
	}
}

// templates reads the template files that match a pattern.
func (s *survey) templates(v walk.Visit, pattern, dir string) {
	for _, file := range s.names.find(v, "templates", pattern, dir) {
		isTemplate := filepath.Base(pattern) != "*" || filepath.Ext(file) == ".j2" || strings.Contains(file, "/templates/")
		if s.read[file] || !isTemplate {
			continue
		}
		s.read[file] = true
		content, _ := input.File(context.Background(), file, project.MaxFileSize) // the run reports what is wrong with it
		shown := s.texts.Loader.Shown(file)
		if strings.HasPrefix(string(content), value.VaultHeader) {
			s.gap(value.Place{File: shown}, "an encrypted template")
		}
		s.source(v, value.Place{File: shown}, source{text: string(content), file: shown}, filepath.Dir(file))
	}
}
