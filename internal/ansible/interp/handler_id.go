package interp

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Two playbooks may each have a handler "restart", or use one role for different services:
//
//	- {name: restart, service: {name: "{{ app }}", state: restarted}}
//
// So a record says whose it is, by the values of the handler's templates; see package handlerid.

// id is computed once, so that all steps write the same record. It is zero for a condition, which has its own
// note, and for the handlers of a recipe, which the engine identifies. A lookahead that guesses must not decide it.
func (h *handler) id(w *walker) handlerid.ID {
	isOfRecipe := h.script != nil || h.scope.single != nil && h.scope.single.Task == h.task
	if !h.usage.id.IsZero() || h.isCondition() || isOfRecipe || !w.isCertain() {
		return h.usage.id
	}
	hide := func(text string) string { return redact.Message(w.driver.Mask(text)) }
	home := ""
	if w.inRecipe == nil {
		home = filepath.Base(w.tree.Place.File) + " " + w.tree.Name
	}
	d := identifier{walker: w, hide: hide}
	if code, inGo := h.task.Code.(*goStep); inGo && code.Marker != nil {
		h.usage.id = d.inGoRole(h, code, home)
		return h.usage.id
	}
	y := d.handler(h.task, h.scope)
	y.Home = home
	y.Causes = h.causes(&d)
	h.usage.id = handlerid.OfYAML(y, hide)
	return h.usage.id
}

// inGoRole gives the same ID whether the host has reached the role, or knows only the names of its handlers.
func (d *identifier) inGoRole(h *handler, code *goStep, home string) handlerid.ID {
	work := handlerid.Work{Home: home, Caller: code.Caller, Stage: code.of.work.Steps}
	written := code.of.work.YAML(code.Step)
	if written == nil {
		return handlerid.OfHandler(*code.Marker, work, d.hide)
	}
	t := *written.Tasks[0]
	t.Code = code
	return handlerid.OfEmbedded(*code.Marker, d.handler(&t, h.scope), work, d.hide)
}

// Describe implements [handlerid.Describer]. A step in Go may notify the handler before the host has a walker.
func (s *Single) Describe(hide handlerid.Hide) handlerid.YAML {
	f := s.frame
	w := &walker{Play: f.play, host: f.host.Name, inRecipe: &recipePosition{frame: f, around: &program.Surroundings{}}}
	d := identifier{walker: w, hide: hide}
	h := handler{task: s.Task, scope: s.handlerScope(w)}
	y := d.handler(h.task, h.scope)
	for _, other := range f.singles {
		if slices.ContainsFunc(other.Task.Notify, h.isMeantBy) {
			y.Causes = append(y.Causes, d.cause(other.Task, other.handlerScope(w).enter(&other.Task.Keywords)))
		}
	}
	return y
}

// handlerInputs is what the tasks of a play mean for the IDs of its handlers.
type handlerInputs struct {
	notifiers []foundTask
	assigned  map[string]bool // by set_fact
}

func (p *Play) findHandlerInputs() handlerInputs {
	in := handlerInputs{assigned: map[string]bool{}}
	p.forEachTask(p.run.quietLoader(nil), func(found foundTask) {
		if len(found.scope.keywords.Notify) > 0 {
			in.notifiers = append(in.notifiers, found)
		}
		if found.task.Module != "set_fact" {
			return
		}
		for _, args := range found.task.Args {
			for _, e := range args.Pairs {
				in.assigned[e.Key] = true
			}
		}
	})
	return in
}

// isMeantBy goes by what is written, so any template may mean the handler.
func (h *handler) isMeantBy(notify value.Node) bool {
	return jinja.IsTemplate(notify.Text) || h.answers(notify.Text, h.task.Name) || h.listensTo(notify.Text)
}

// causes describes the tasks of the play that notify the handler. All uses of a role have the same.
func (h *handler) causes(d *identifier) []string {
	for _, other := range d.walker.handlers {
		if other.marker == h.marker && other.usage.causes != nil {
			return other.usage.causes
		}
	}
	for _, found := range d.walker.handlerInputs().notifiers {
		if slices.ContainsFunc(found.scope.keywords.Notify, h.isMeantBy) {
			h.usage.causes = append(h.usage.causes, d.cause(found.task, found.scope))
		}
	}
	return h.usage.causes
}

// identifier evaluates templates as far as the next run would get the same, and no secret is involved.
type identifier struct {
	walker  *walker
	hide    handlerid.Hide
	partial bool // something was left out
}

func (d *identifier) handler(t *project.Task, sc *scope) (y handlerid.YAML) {
	d.walker.forEachWithin(t, sc, func(found foundTask) {
		written := writtenCall(found.task, &found.scope.keywords)
		call := handlerid.Call{}
		for name, text := range written {
			call[name] = d.text(text, found.scope)
		}
		y.Written = append(y.Written, written)
		y.Calls = append(y.Calls, call)
		d.partial = d.partial || found.opaque || found.scope.keywords.NoLog != nil
	})
	y.Partial = d.partial
	return y
}

// cause names a task and what it works on, like the title of a step in Go.
func (d *identifier) cause(t *project.Task, sc *scope) string {
	call := writtenCall(t, &sc.keywords)
	return strings.Join([]string{t.Name, t.Module, d.text(cmp.Or(call["dest"], call["path"], call["name"]), sc)}, " ")
}

func writtenCall(t *project.Task, k *project.Keywords) handlerid.Call {
	call := handlerid.Call{"module": t.Module}
	if k.NoLog != nil {
		return call
	}
	addEntries(call, "", t.Args...)
	addEntries(call, "environment", k.Environment...)
	addEntries(call, "become_user", extendBy(nil, k.BecomeUser)...)
	addEntries(call, "delegate_to", extendBy(nil, k.DelegateTo)...)
	addEntries(call, "when", value.Node{Items: t.When})
	addEntries(call, "notify", value.Node{Items: t.Notify})
	if t.Loop != nil {
		addEntries(call, "loop", t.Loop.Items)
	}
	return call
}

func addEntries(call handlerid.Call, name string, nodes ...value.Node) {
	for _, n := range nodes {
		if n.Text != "" && !n.Secret && !n.Place.Sealed {
			call[name] = n.Text
		}
		for i, item := range n.Items {
			addEntries(call, name+"."+strconv.Itoa(i), item)
		}
		for _, e := range n.Pairs {
			addEntries(call, strings.TrimPrefix(name+"."+e.Key, "."), e.Value)
		}
	}
}

var printedExpression = lazyregexp.New(`(?s)\{\{.*?\}\}`)

// text leaves the expressions as they are written that have no lasting value.
func (d *identifier) text(written string, sc *scope) string {
	if !jinja.IsTemplate(written) {
		return written
	}
	text, lasts := d.evaluate(written, sc)
	if lasts {
		return text
	}
	d.partial = true
	return printedExpression().ReplaceAllStringFunc(written, func(expression string) string {
		text, lasts := d.evaluate(expression, sc)
		if !lasts {
			return expression
		}
		return text
	})
}

func (d *identifier) evaluate(template string, sc *scope) (text string, lasts bool) {
	w := d.walker
	all := w.layers(sc, nil)
	// Without the driver and the hooks of the walk, it neither ends a chain nor adds to the inputs of a saved plan.
	detached := *w
	detached.driver = nil
	view := w.run.vars.View(w.host, w.state, vars.Scope{
		Defaults: all.Defaults, Play: all.Play, Params: all.Params, Locals: all.Locals, LocalMarks: all.LocalMarks,
		Magic: magic{walker: &detached, scope: sc}, Ahead: true,
	})
	n := value.Node{Place: sc.keywords.Place, Kind: value.Text, Text: template}
	names := map[string]bool{}
	view.Mention(names, n, false)
	for name := range names {
		_, isSet := w.state.Set(name)
		isSetLater := !isSet && w.handlerInputs().assigned[name]
		if isSetLater || secret.IsCoreName(name) || readsOutside(name) {
			return "", false
		}
	}
	text, err := view.Text(n)
	if err != nil || view.Marks() != 0 || d.isSecret(text) {
		return "", false
	}
	for name := range names { // a filter may have disguised a secret
		v, _, _ := view.Var(name)
		if source, isText := v.(string); isText && d.isSecret(source) {
			return "", false
		}
	}
	return text, true
}

func (d *identifier) isSecret(text string) bool {
	return d.hide(text) != text || d.walker.run.vars.HoldsSecret(text)
}

// readsOutside reports whether a name in a template stands for more than the host's own variables.
func readsOutside(name string) bool {
	return name == "lookup" || name == "query" || name == "q" || name == vars.HostVars
}
