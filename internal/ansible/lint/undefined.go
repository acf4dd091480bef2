package lint

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/facts"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

const factPrefix = "ansible_"

// site is where something is evaluated.
type site struct {
	walk.Visit
	sure   bool     // the run gets there
	locals []string // of the templates around it
	dir    string   // of the template file that the task renders
	depth  int      // in variables and templates
}

func (s site) unsure() site {
	s.sure = false
	return s
}

// inside returns the site behind the task's conditions and within its loop.
func (s site) inside() site {
	s.sure = s.sure && len(s.When) == 0 && (s.Loop == nil || len(literalItems(s.Loop)) > 0)
	return s
}

// undefined is a variable that nothing defines.
type undefined struct {
	*mistake
	sure   bool
	locals []string // around its first use
	reason string   // replaces the usual problem
}

// followed identifies a visit to the definitions of a variable, or to a template file.
type followed struct {
	name, loops string
	sure        bool
}

// task looks for undefined variables in a task, and in all that it evaluates.
func (k *review) task(s site) {
	inside := s.inside()
	if l := s.Loop; l != nil {
		around := s
		around.sure, around.Loops = s.sure && len(s.When) == 0, s.Loops[:len(s.Loops)-1]
		if project.ShortName(l.Lookup) != "first_found" { // which skips undefined names
			k.values(around, &l.Items)
		}
		k.values(s.unsure(), l.Label)
		k.conditions(s.unsure(), l.BreakWhen)
		s.sure = s.sure && len(literalItems(l)) > 0
	}
	s.sure = s.sure && (s.Block == nil || len(s.Block.Tasks) > 0)
	k.conditions(s, s.When)
	k.keywords(s.unsure(), s.Keywords)
	if s.Apply != nil {
		k.conditions(s.unsure(), s.Apply.When)
		k.keywords(s.unsure(), *s.Apply)
	}
	if s.Block != nil {
		return
	}
	k.values(inside, s.DelegateTo, &value.Node{Items: s.Environment})
	k.values(s.unsure(), s.Retries, s.Delay, s.Async, s.Poll, &value.Node{Kind: value.Text, Text: s.Action, Place: s.Place})
	for _, conditions := range [][]value.Node{s.ChangedWhen, s.FailedWhen, s.Until} {
		k.conditions(inside, conditions)
	}
	if len(s.FailedWhen) > 0 { // it may excuse the failure
		inside = inside.unsure()
	}
	for _, args := range s.Args {
		if args.Kind != value.Mapping {
			k.values(inside, &args)
		}
		for _, e := range args.Pairs {
			switch {
			case s.Module == "assert" && e.Key == "that" && e.Value.Kind == value.List:
				k.conditions(inside, e.Value.Items)
			case s.Module == "assert" && e.Key == "that":
				k.conditions(inside, []value.Node{e.Value})
			case s.Module == "debug" && e.Key == "var": // it prints that the variable is undefined
				k.conditions(s.unsure(), []value.Node{e.Value})
			case s.Module == "assert":
				k.values(s.unsure(), &e.Value)
			default:
				k.values(inside, &e.Value)
			}
		}
	}
	if s.Module == "template" {
		k.template(inside)
	}
}

func (k *review) keywords(s site, w project.Keywords) {
	k.values(s, w.DelegateTo, w.Become, w.BecomeUser, w.RemoteUser, w.CheckMode, w.NoLog, w.RunOnce, w.IgnoreErrors, w.Throttle, w.Timeout)
	k.values(s, &value.Node{Items: slices.Concat(w.Environment, w.ModuleDefaults, w.Notify)})
}

func (k *review) conditions(s site, all []value.Node) {
	for _, n := range all {
		k.text(s, n, true)
		s.sure = false
	}
}

// values examines the templates anywhere in the nodes, which may be nil.
func (k *review) values(s site, nodes ...*value.Node) {
	for _, n := range nodes {
		if n == nil {
			continue
		}
		k.text(s, *n, false)
		for i := range n.Items {
			k.values(s, &n.Items[i])
		}
		for i := range n.Pairs {
			k.values(s, &n.Pairs[i].Value)
		}
	}
}

func (k *review) text(s site, n value.Node, condition bool) {
	if n.Kind != value.Text || n.Secret || n.Place.Sealed { // a warning could quote a secret
		return
	}
	if u := k.uses(sourceOf(n, condition)); u != nil {
		k.evaluate(s, u, func(use jinja.Use) value.Place { return k.lineOf(use.Name, n) })
	}
}

// lineOf returns the line of a scalar that has a word. Folding has removed some of its line breaks.
func (k *review) lineOf(word string, n value.Node) value.Place {
	at := n.Place
	if at.Line == 0 {
		return at
	}
	if k.lines[at.File] == nil {
		content, _ := input.File(context.Background(), at.File, project.MaxFileSize) // or else the scalar's first line will do
		k.lines[at.File] = strings.Split(string(content), "\n")
	}
	lines, has := k.lines[at.File], regexp.MustCompile(`(^|\W)`+regexp.QuoteMeta(word)+`(\W|$)`)
	for i, length := at.Line-1, 0; i < len(lines) && length <= len(n.Text); i++ {
		if has.MatchString(lines[i]) {
			at.Line = i + 1
			break
		} else if i >= at.Line {
			length += len(strings.TrimSpace(lines[i]))
		}
	}
	return at
}

func (k *review) evaluate(s site, u *jinja.Uses, place func(jinja.Use) value.Place) {
	s.depth++
	if s.depth > value.MaxDepth {
		return
	}
	s.locals, s.sure = slices.Concat(s.locals, u.Locals), s.sure && !u.Dynamic
	for _, use := range u.Templates {
		inner := s
		inner.sure = s.sure && use.Need == jinja.Always
		files := k.find(s.Visit, "templates", use.Name, s.dir)
		if len(files) == 0 && use.Need != jinja.Optional {
			k.missingTemplate(inner, use.Name, place(use))
		}
		for _, file := range files {
			s.locals = append(s.locals, k.render(inner, file)...) // a parent's blocks see them
		}
	}
	for _, use := range u.Variables {
		if use.Need != jinja.Optional && !slices.Contains(s.locals, use.Name) {
			inner := s
			inner.sure = s.sure && use.Need == jinja.Always
			k.variable(inner, use, place)
		}
	}
}

// isNew reports whether something has not been followed from a site like this one.
func (k *review) isNew(name string, s site) bool {
	key := followed{name: name, sure: s.sure, loops: fmt.Sprint(s.Guessed, s.Handler, k.gathered)}
	for _, l := range s.Loops {
		key.loops += fmt.Sprint(loopVariables(l))
	}
	isNew := !k.followed[key]
	k.followed[key] = true
	return isNew
}

// render examines a template file, and returns the names that it binds.
func (k *review) render(s site, file string) []string {
	content, err := input.File(context.Background(), file, project.MaxFileSize)
	if err != nil {
		return nil
	}
	shown := k.Loader.Shown(file)
	u := k.uses(source{text: string(content), file: shown})
	if u == nil {
		return nil
	}
	if s.dir == "" {
		s.dir = filepath.Dir(file)
	}
	if k.isNew(file, s) {
		k.evaluate(s, u, func(use jinja.Use) value.Place { return value.Place{File: shown, Line: use.Line} })
	}
	return u.Locals
}

func (k *review) variable(s site, use jinja.Use, place func(jinja.Use) value.Place) {
	name, reason := use.Name, ""
	if name == "ansible_facts" && use.Key != "" && k.variables[use.Key] == nil {
		if !slices.Contains(facts.Names(), use.Key) {
			if slip := slipFor(use.Key, facts.Names()); slip != "" {
				k.report(warning.PlaybookCheck, place(use), slip, "there is no fact %s", use.Key)
			}
			return
		}
		name = factPrefix + use.Key
	}
	all := k.variables[name]
	fact, isOwn := strings.CutPrefix(name, factPrefix)
	switch {
	case slices.ContainsFunc(s.Loops, func(l *project.Loop) bool { return matchesAny(patternsOf(loopVariables(l)), name) }):
		return
	case slices.ContainsFunc(all, func(d definition) bool { return d.from != fromLoop }):
		k.follow(s, name, all)
		return
	case slices.Contains(special(), name) || matchesAny(k.patterns, name):
		return
	case len(all) > 0 || name == "item":
		if s.Guessed || s.Handler && name != "item" || s.depth > 1 && !s.sure {
			return
		}
		reason, s.sure = name+" is only defined in a loop, and this task is not in one that sets it", s.sure || name == "item" && !k.optional[name]
	case isOwn && slices.Contains(facts.Names(), fact):
		if k.gathered || !s.sure {
			return
		}
		reason = name + " is a fact, and no facts are gathered before this task"
	case isOwn: // a setting, or the fact of an interface
		s.sure = false
	}
	u := k.undefined[name]
	if u == nil {
		u = &undefined{mistake: &mistake{kind: warning.PlaybookCheck}, locals: s.locals, reason: reason}
		for _, l := range s.Loops {
			u.locals = slices.Concat(u.locals, loopVariables(l))
		}
		k.undefined[name], k.mistakes = u, append(k.mistakes, u.mistake)
	}
	u.add(place(use))
	if s.sure && (!k.unlisted || name == "item") {
		u.sure = true
	}
}

// follow examines the values of a variable. Only the parts of a collection that are read need
// to be defined, and only the strongest value.
func (k *review) follow(s site, name string, all []definition) {
	s.sure, s.locals = s.sure && len(all) == 1 && all[0].value.Kind == value.Text, nil
	if !k.isNew(name, s) {
		return
	}
	for _, d := range all {
		if d.from < fromTask {
			k.values(s, &d.value)
		}
	}
}

// reportUndefined decides about each undefined variable, once all uses are known. If the run may not
// need one, it has to look like a slip: it is used once, or the similar name is never used.
func (k *review) reportUndefined() {
	known := slices.Concat(sortedKeys(k.variables), special(), []string{"true", "false"})
	for _, fact := range facts.Names() {
		known = append(known, factPrefix+fact)
	}
	for _, name := range sortedKeys(k.optional) {
		if k.optional[name] {
			known = append(known, name)
		}
	}
	var own []string
	for _, c := range known {
		if c, ok := strings.CutPrefix(c, factPrefix); ok {
			own = append(own, c)
		}
	}
	suggestions := 0
	for _, name := range sortedKeys(k.undefined) {
		switch u := k.undefined[name]; {
		case u.reason != "" && u.sure:
			u.problem = u.reason
		case u.reason != "":
		case !u.sure && k.unlisted && k.texts[name]: // set_fact may turn keys into variables
		case u.sure:
			u.problem = "nothing defines the variable " + name
			if suggestions < maxSuggestions {
				suggestions++
				u.problem += spelling.Suggestion(spelling.Nearest(name, slices.Concat(u.locals, known)))
			}
		case !k.optional[name]:
			if slip := k.slip(name, u.locals, known, own); slip != "" && (len(u.places) == 1 || !k.read[slip]) {
				u.problem = "nothing defines the variable " + name + spelling.Suggestion(slip)
			}
		}
	}
}

// maxSuggestions limits the names that are compared with all others, although they are reported anyway.
const maxSuggestions = 100

// slip returns the variable that an undefined name is a slip for, or "". Own has those of the known
// names that start like a fact, without that prefix.
func (k *review) slip(name string, locals, known, own []string) string {
	rest, isOwn := strings.CutPrefix(name, factPrefix)
	if !isOwn {
		nearest := slipFor(name, known)
		return slipFor(name, append(slices.Clip(locals), nearest))
	}
	if slip := slipFor(rest, own); slip != "" && !slices.Contains(k.Roster.Settings(), name) {
		return factPrefix + slip
	}
	return ""
}

// template examines the source of the template module.
func (k *review) template(s site) {
	src := argument(s.Visit, "src")
	patterns, exact := k.expand(s.Visit, src)
	delimiters := slices.ContainsFunc(slices.Concat(s.Args, s.Inherited.ModuleDefaults), func(args value.Node) bool {
		return args.IsTemplate() || hasDelimiters(args)
	})
	for _, pattern := range patterns {
		files := k.find(s.Visit, "templates", pattern)
		if len(files) == 0 && exact {
			k.missingTemplate(s, pattern, src.Place)
		}
		for _, file := range files {
			inner := s
			inner.sure, inner.Guessed = s.sure && exact, s.Guessed || !exact
			if !delimiters && (exact || filepath.Ext(file) == ".j2" || strings.Contains(file, "/templates/")) {
				k.render(inner, file)
			}
		}
	}
}

func hasDelimiters(n value.Node) bool {
	return slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return strings.HasSuffix(e.Key, "_string") || hasDelimiters(e.Value) })
}

func (k *review) missingTemplate(s site, name string, at value.Place) {
	base := filepath.Base(name)
	if slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return part != "templates" && matchesAny(k.created, part) }) {
		return
	}
	var others []string
	for _, file := range k.find(s.Visit, "templates", filepath.Join(filepath.Dir(name), "*"), s.dir) {
		others = append(others, filepath.Base(file))
	}
	if slipFor(base, others) != "" || slices.Contains(others, base+".j2") || s.sure && !k.creates {
		nearest := spelling.Nearest(base, others)
		if slices.Contains(others, base+".j2") {
			nearest = base + ".j2"
		}
		k.report(warning.PlaybookCheck, at, nearest, "the template %s does not exist", name)
	}
}
