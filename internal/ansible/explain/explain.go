// Package explain says what value a variable has in the tasks of a playbook, and why.
//
// It runs nothing. An [interp.Analysis] finds the variables of each task, and package vars ranks and
// evaluates them as it does in a run. This package follows their templates, groups the tasks that
// get the same answer, and prints it.
package explain

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lint"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Question is what to explain.
type Question struct {
	Inventory *inventory.Inventory
	Playbook  string
	Host      string
	Subject   string // a variable, an expression, a template file, or PATH or PATH:LINE on the host
	Task      string // a name, a pattern for one, or FILE:LINE; empty means all

	Tags, SkipTags []string
	LegacyValues   bool

	Conceal func(secret string) // gets what must be masked in the answer
	Infer   func(line string)   // the same for what a run only takes for a secret

	// Gather runs a play that only gathers the host's facts, and returns them as a JSON object. It is
	// called at most once. If it is nil, no host is contacted.
	Gather func(play value.Node) ([]byte, error)
}

// Answer has a result for each way in which the subject gets a value, in the order of the run.
type Answer struct {
	Host    string
	Results []*Result

	// Warnings names the tasks that could not be followed, and the files that would have mattered
	// if a run read them.
	Warnings []string

	names      []string // of all variables, for suggestions
	namesTasks bool     // finding them is part of the answer
}

// Result is the subject as some tasks see it.
type Result struct {
	Tasks []Task
	*Variable
}

// Task identifies a task.
type Task struct {
	Name  string
	Place value.Place
}

// QuestionError says that the playbook has nothing that the question names.
type QuestionError struct{ Why string }

func (e *QuestionError) Error() string { return e.Why }

func questionErrorf(format string, args ...any) error {
	return &QuestionError{fmt.Sprintf(format, args...)}
}

// Ask answers a question. For an unknown host, the error is an [*inventory.NoMatchError]. The
// answer has at least its Warnings if the error is a [*QuestionError].
func Ask(ctx context.Context, q Question) (*Answer, error) {
	s, err := parseSubject(q.Subject)
	if err != nil {
		return &Answer{}, err
	}
	gather := gatherOnce(q.Gather)
	in, err := inquire(ctx, q, s, s.file != "", gather)
	if err == nil && len(in.answer.Results)+len(in.skipped) == 0 && s.mayBeTemplate(q.Playbook) { // another template may include it
		var included *inquiry
		included, err = inquire(ctx, q, s, false, gather)
		if err == nil && len(included.answer.Results) > 0 {
			in = included
		}
	}
	if err != nil {
		return &Answer{}, err
	}
	return in.answer, in.verdict()
}

// gatherOnce returns [interp.Analysis.Gather] for all walks of a question.
func gatherOnce(gather func(value.Node) ([]byte, error)) func(value.Node) (*jinja.Dict, error) {
	if gather == nil {
		return nil
	}
	var facts *jinja.Dict
	return func(play value.Node) (*jinja.Dict, error) {
		if facts != nil {
			return facts, nil
		}
		text, err := gather(play)
		if err != nil {
			return nil, err
		}
		parsed, err := jinja.FromJSON(string(text))
		facts, _ = parsed.(*jinja.Dict)
		return facts, err
	}
}

// inquiry is one walk through the playbook.
type inquiry struct {
	Question
	subject   subject
	rendering bool // only the tasks that render or write the subject count

	analysis *interp.Analysis
	watch    *vars.Watch
	known    map[string]*Variable // by the key of the watch
	pool     pool

	answer    *Answer
	results   map[*Variable]*Result
	answered  map[answered]bool
	titles    []string // of all tasks of the host
	templates []string // the names of those that they render
	selected  int

	destinations []string      // the paths that they write
	skipped      []value.Place // the tasks that would write the subject, but do not run
	undecided    []value.Place // those of which only a run knows what they render or write
}

func inquire(ctx context.Context, q Question, s subject, rendering bool, gather func(value.Node) (*jinja.Dict, error)) (*inquiry, error) {
	local := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	_, config := roster.Unwrap(q.Inventory.Roster(local)).Config()
	settings := config.Playbook
	if settings.Err != nil {
		return nil, settings.Err
	}
	run := interp.New(interp.Options{
		Context: ctx, Inventory: q.Inventory, Localhost: local,
		RolesPath: settings.RolesPath, CollectionsPath: settings.CollectionsPath, Settings: settings,
		LegacyValues: q.LegacyValues || settings.LegacyValues, Conceal: q.Conceal, Infer: q.Infer, Warn: func(string) {}, // a run has the warnings
	})
	filter := program.Filter{Tags: slices.Concat(settings.Tags, q.Tags), SkipTags: slices.Concat(settings.SkipTags, q.SkipTags)}
	filter.Selects = func(tags []string) bool { return program.Selects(filter.Tags, filter.SkipTags, tags) }
	in := &inquiry{
		Question: q, subject: s, rendering: rendering, analysis: run.NewAnalysis(q.Host, filter),
		known: map[string]*Variable{}, pool: newPool(), answer: &Answer{Host: q.Host},
		results: map[*Variable]*Result{}, answered: map[answered]bool{},
	}
	in.analysis.Gather = gather
	in.watch = in.analysis.Watch()
	plays, err := run.Playbook(q.Playbook)
	if err == nil {
		err = in.analysis.Walk(plays, in.visit)
	}
	for _, v := range in.pool.variables { // a later role may have declared it with no_log
		v.secret = v.secret || in.analysis.IsSecretName(v.root)
	}
	for _, v := range in.pool.variables {
		v.hideSources()
	}
	if err == nil && in.pool.budget.exceeded() {
		err = errTooLarge
	}
	in.answer.names = in.analysis.Names(q.Host)
	in.answer.Warnings = slices.Concat(in.analysis.Gaps, in.strayNotes(lint.Strays(in.analysis.Roster(), plays), run.Loader))
	return in, err
}

func (in *inquiry) visit(stop interp.Stop) {
	in.titles = append(in.titles, stop.Title)
	if !in.selects(stop) || in.pool.budget.exceeded() {
		return
	}
	in.selected++
	if in.rendering {
		in.visitWriter(stop)
		return
	}
	v := in.explain(stop)
	if v == nil {
		return
	}
	explain := func(item interp.Stop) []*Variable { return []*Variable{in.explain(item)} }
	if !v.usesAny(stop.LoopVars) || !in.eachItem(stop, explain) {
		in.add(stop, stop.Title, v)
	}
}

// eachItem adds the results for the items of a task, and reports whether it has any.
func (in *inquiry) eachItem(stop interp.Stop, explain func(interp.Stop) []*Variable) bool {
	items := stop.Items()
	var results [][]*Variable
	for _, item := range items {
		results = append(results, explain(item))
	}
	differ := slices.ContainsFunc(results, func(all []*Variable) bool { return !slices.Equal(all, results[0]) })
	for i, all := range results {
		title := stop.Title
		if differ {
			title = fmt.Sprintf("%s, item %d", title, i+1)
		}
		for _, v := range all {
			in.add(stop, title, v)
		}
	}
	return len(items) > 0
}

func (in *inquiry) explain(stop interp.Stop) *Variable {
	v := in.known[in.watch.Key(stop.View)]
	if v == nil {
		in.watch.During(func() { v = newTracer(in.pool).subject(stop.View, in.subject) })
		in.known[in.watch.Key(stop.View)] = v // the watch may have learned more
	}
	return v
}

// answered is a task of a result.
type answered struct {
	result *Result
	task   Task
}

func (in *inquiry) add(stop interp.Stop, title string, v *Variable) {
	r, task := in.results[v], Task{title, stop.Place}
	if r == nil {
		r = &Result{Variable: v}
		in.results[v] = r
		in.answer.Results = append(in.answer.Results, r)
	}
	if !in.answered[answered{r, task}] {
		in.answered[answered{r, task}] = true
		r.Tasks = append(r.Tasks, task)
	}
}

func (in *inquiry) selects(stop interp.Stop) bool {
	if in.Task == "" || strings.HasSuffix("/"+stop.Place.String(), "/"+strings.TrimPrefix(in.Task, "./")) {
		return true
	}
	_, short, _ := strings.Cut(stop.Title, " : ")
	return slices.ContainsFunc([]string{stop.Title, short}, func(name string) bool {
		matches, _ := path.Match(strings.ReplaceAll(in.Task, "/", "\x00"), strings.ReplaceAll(name, "/", "\x00")) // * also matches a slash
		return name != "" && (matches || name == in.Task)
	})
}

// verdict returns why there is nothing to explain, or nil.
func (in *inquiry) verdict() error {
	a := in.answer
	hosts, listed := in.analysis.Listed(in.Host)
	switch {
	case !listed && !roster.IsLocal(in.Host):
		return &inventory.NoMatchError{Pattern: in.Host, Nearest: spelling.Nearest(in.Host, hosts)}
	case len(in.titles) == 0:
		return questionErrorf("no play of %s runs on %s", in.Playbook, in.Host)
	case in.selected == 0:
		return questionErrorf("%s has no task %q%s%s", in.Host, in.Task, in.reservation(), spelling.Suggestion(nearestTask(in.Task, in.titles)))
	case len(a.Results) == 0:
		return in.noWriter()
	case in.subject.variable != nil && !slices.ContainsFunc(a.Results, func(r *Result) bool { return !r.isMissing() }):
		name, where := in.subject.variable.name, "any task"
		if in.Task != "" {
			where = "that task"
		}
		return questionErrorf("%s is not defined for %s in %s%s", name, in.Host, where, spelling.Suggestion(spelling.Nearest(name, a.names)))
	}
	return nil
}

// reservation qualifies a statement about all tasks.
func (in *inquiry) reservation() string {
	if len(in.analysis.Gaps) > 0 {
		return " among those that can be known before a run"
	}
	return ""
}

// noWriter returns the error for a file that no task is known to render or to write.
func (in *inquiry) noWriter() error {
	file := in.subject.file
	verb, nearest := "writes", spelling.Nearest(file, in.destinations)
	if strings.HasSuffix(file, ".j2") {
		verb, nearest = "renders", spelling.Nearest(filepath.Base(file), in.templates)
	}
	text := fmt.Sprintf("found no task that %s %s for %s%s%s", verb, file, in.Host, in.reservation(), spelling.Suggestion(nearest))
	if len(in.skipped) > 0 {
		text += "; the one at " + source(in.skipped[0]) + " would, but is skipped"
	}
	var places []string
	for _, at := range slices.Compact(in.undecided) {
		places = append(places, source(at))
	}
	if len(places) > 0 {
		text += "; it is known only in a run whether one of these does: " + strings.Join(places, ", ")
	} else if verb == "writes" && len(in.skipped) == 0 {
		text += "; a command, a package or a module such as cron may write it without naming it"
	}
	return &QuestionError{text}
}

// nearestTask returns the title that a misspelled or partial name stands for, or "".
func nearestTask(name string, titles []string) string {
	names := slices.Clone(titles)
	for _, title := range titles {
		if _, short, ok := strings.Cut(title, " : "); ok {
			names = append(names, short)
		}
	}
	if near := spelling.Nearest(name, names); near != "" {
		return near
	}
	for _, title := range titles {
		if strings.Contains(strings.ToLower(title), strings.ToLower(name)) {
			return title
		}
	}
	return ""
}
