package interp

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value"
)

// Single is one task or handler that a Go recipe gives a host. It is the Source of its [program.Call].
type Single struct {
	*Written
	Vars vars.Ranked // from the recipe's structs; a handler has them once its frame is sealed

	followsLoad bool // of a handler: its host may have variables from a file by then

	frame     *Frame
	turn      turn
	syncPoint *syncPoint // nil if hosts do not wait for each other there
	after     *syncPoint // if it is added during the run: the host's latest one; may be nil
}

// Flow returns the task as the work of a recipe.
func (s *Single) Flow() program.Flow {
	return program.Flow{Name: s.Title, Sharing: s.frame.play, RoleMarkers: s.roleMarkers, Call: &program.Call{
		Run: s.run, Frame: s.frame, Source: s, Tags: s.tags, MoreTags: s.includes, Notifies: s.notifies,
	}}
}

// Texts implements [program.TaskSource].
func (s *Single) Texts() []string {
	texts := stepid.Of(s.Written, s.Values()).Texts
	for _, other := range s.frame.singles {
		isHandler := s.frame.declared[other.Title] == other
		if other != s && (isHandler || setsVariables(other.Task)) {
			texts = append(texts, stepid.Of(other.Written, other.Values()).Texts...)
		}
	}
	seen := map[string]bool{}
	for i := 0; i < len(texts); i++ { // a variable may name others
		for _, word := range wordsOf(texts[i]) {
			if v, inInventory := s.frame.host.Vars[word]; inInventory && !seen[word] {
				seen[word] = true
				texts = append(texts, stepid.Of(v).Texts...)
			}
		}
	}
	return texts
}

// setsVariables is true for any block, since that may have a set_fact.
func setsVariables(t *project.Task) bool { return t.Module == "set_fact" || t.Block != nil }

func (s *Single) run(ctx context.Context, d program.Driver, around *program.Surroundings) (r program.Result, known bool, err error) {
	err = s.frame.walk(ctx, d, around, s.place(), func(w *walker) error {
		defer func() { r.Skipped = w.executed == 0 }()
		return s.runOn(w, around.Step)
	})
	return r, true, err
}

// place returns where the host is among the others; see [syncPoint].
func (s *Single) place() []int {
	if s.syncPoint != nil {
		return []int{s.syncPoint.rank}
	} else if s.after != nil {
		return []int{s.after.rank, math.MaxInt}
	}
	return []int{0}
}

// runOn runs the task as a step of a recipe.
func (s *Single) runOn(w *walker, step *program.Step) error {
	t, sc, err := s.withOptions(w, step)
	if err != nil {
		return w.driver.Report(program.Verdict{ID: step.ID, Title: step.Title, Place: t.Place.String(), Err: err})
	}
	w.inRecipe.assign(w, s)
	s.addImports(w)
	err = w.node(t, sc)
	if err == errEndRole { // only in a simulation
		err = nil
	}
	for n := len(w.inRecipe.around.Notices); err == nil && !s.frame.flushes && n < len(w.handlers); n++ { // those of included roles
		err = w.runHandler(w.handlers.inOrder()[n], sc.below(0, n))
	}
	if err == nil && s.stopsOthers { // they must not go on with tasks that do not wait
		err = w.wait(sc.below(math.MaxInt), true)
	}
	return err
}

// scope returns the scope around the task or the handler.
func (s *Single) scope(w *walker) *scope {
	sc := w.inRecipe.scope(w.Play)
	sc.single = s
	sc.locals = s.Vars.Locals
	if s.Role != nil {
		sc.roles = []*project.Role{s.Role}
	}
	return sc
}

// withOptions returns the task with the keywords that stand for a step's options, and its scope.
func (s *Single) withOptions(w *walker, step *program.Step) (*project.Task, *scope, error) {
	t := s.Task
	sc := s.scope(w)
	if step.Timeout > 0 {
		sc.keywords.Timeout = new(vars.Written(int64(math.Ceil(step.Timeout.Seconds()))))
	}
	if step.On != nil {
		sc.keywords.DelegateTo = new(vars.Written(step.On.Name))
		sc.keywords.Become = nil
	}
	if step.User != "" { // the inventory would override a keyword
		sc.params = append(slices.Clip(sc.params), vars.Written(jinja.DictOf("ansible_become", true, "ansible_become_user", step.User)))
	}
	if step.Attempts > 1 {
		if t.Block != nil || w.includes(t) || t.Retries != nil || len(t.Until) > 0 {
			return t, sc, t.Place.Errorf("Retry needs a task that calls one module, and has neither until nor retries")
		}
		t = new(*t)
		t.Retries = new(vars.Written(step.Attempts - 1))
		t.Delay = new(vars.Written(1))
		if step.Delay > 0 {
			t.Delay = new(vars.Written(step.Delay.Seconds()))
		}
	}
	return t, sc, nil
}

// assign gives the host what the recipe has assigned since its previous task. The rest may have been
// set again by a task.
func (in *recipePosition) assign(w *walker, s *Single) {
	var news vars.Ranked
	had := in.assigned
	for _, e := range s.Vars.Included.Pairs {
		if old, ok := had.Included.Get(e.Key); !ok || inputs.Fingerprint(old) != inputs.Fingerprint(e.Value) {
			news.Included.Kind = value.Mapping
			news.Included.Pairs = append(news.Included.Pairs, e)
		}
	}
	for name, v := range s.Vars.Set.All {
		if old, ok := had.Set.Lookup(name.(string)); !ok || !jinja.Equal(old, v) {
			news.Set = withLocals(news.Set, jinja.DictOf(name, v))
		}
	}
	if len(news.Included.Pairs) == 0 && news.Set == nil {
		return
	}
	w.changeVars(news.Assign)
	had.Set = withLocals(had.Set, news.Set)
	had.Included = value.Node{Kind: value.Mapping, Pairs: slices.Concat(news.Included.Pairs, slices.DeleteFunc(slices.Clone(had.Included.Pairs), func(e value.Entry) bool {
		_, replaced := news.Included.Get(e.Key)
		return replaced
	}))}
	in.assigned = had
}

// addImports gives a walker the handlers and the variables of the roles that the task imports.
func (s *Single) addImports(w *walker) {
	w.roles.publish(s.public)
	if len(s.handlers) > 0 {
		w.handlers.add(w, s.handlers, s.scope(w))
	}
}

// nodes returns all that the recipe has given the task.
func (s *Single) nodes() []value.Node {
	all := []value.Node{s.Node, s.Vars.Defaults, s.Vars.Vars, s.Vars.Included}
	for _, d := range []*jinja.Dict{s.Vars.Set, s.Vars.Locals} {
		all = append(all, vars.Written(withLocals(&jinja.Dict{}, d)))
	}
	return all
}

// fingerprint identifies the task, its variables and its host.
func (s *Single) fingerprint() string {
	return fmt.Sprintf("%s %t %s", stable.Quote(s.frame.host.Name), s.frame.becomes(), inputs.Fingerprint(value.Node{Kind: value.List, Items: s.nodes()}))
}
