package interp

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/program/stepid"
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
	y := d.inPlay(h, home)
	y.Causes = h.causes(&d)
	y.Setting = d.setting(h.task, h.scope, w.handlerInputs().fromNotifierOf(h))
	h.usage.id = handlerid.OfYAML(y, hide)
	if y.Setting.Unknown {
		h.usage.id = h.usage.id.With(d.acrossTargets(h, y))
	}
	if d.readsAny(w.handlerInputs().assigned) {
		h.usage.id = h.usage.id.With(d.acrossFacts(h, y))
	}
	return h.usage.id
}

// inPlay makes the play a part of the action if another one could give it other values unnoticed.
func (d *identifier) inPlay(h *handler, home string) handlerid.YAML {
	y := d.handler(h.task, h.scope)
	y.Home = home
	if slices.ContainsFunc(d.read, readsOutside) || d.isAssignedLater(h) {
		y.Calls = append(y.Calls, handlerid.Call{"play": home})
	}
	return y
}

// isAssignedLater reports whether a task may set a variable of the handler after its first notification.
// The include_vars of other roles do not count, since most plays have some.
func (d *identifier) isAssignedLater(h *handler) bool {
	in := d.walker.handlerInputs()
	first := slices.IndexFunc(in.notifiers, h.isNotifiedBy)
	return len(d.read) > 0 && slices.ContainsFunc(in.setters, func(s setter) bool {
		role := s.scope.qualified("")
		loadsAny := s.task.Module == "include_vars" && (role == "" || role == h.scope.qualified(""))
		return s.notifiersBefore > first && (loadsAny || d.readsAny(s.names))
	})
}

// acrossFacts returns the keys by which a run that has the values of set_fact and one that lacks them know each
// other, since a retry may skip that task, or the notifier before it. Two runs with other values still differ.
func (d *identifier) acrossFacts(h *handler, seen handlerid.YAML) handlerid.ID {
	blind := identifier{walker: d.walker, hide: d.hide, ignoresFacts: true}
	y := blind.inPlay(h, seen.Home)
	y.Causes = blind.causes(h)
	note := y.Summary(d.hide)
	with, without := []string{stepid.Short("with facts", note)}, []string{stepid.Short("without facts", note)}
	if note == seen.Summary(d.hide) {
		return handlerid.ID{Offered: without, Accepted: with}
	}
	return handlerid.ID{Offered: with, Accepted: without}
}

// inGoRole gives the same ID whether the host has reached the role, or knows only the names of its handlers.
func (d *identifier) inGoRole(h *handler, code *goStep, home string) handlerid.ID {
	work := handlerid.Work{Home: home, Caller: code.Caller, Stage: code.of.work.Steps}
	written := code.of.work.YAML(code.Step)
	unseen := d.tasksWithRole(code, h.scope)
	if written == nil {
		work.Setting = d.setting(&project.Task{Module: goTask}, h.scope, unseen)
		return handlerid.OfHandler(*code.Marker, work, d.hide)
	}
	t := *written.Tasks[0]
	t.Code = code
	y := d.handler(&t, h.scope)
	y.Setting = d.setting(&t, h.scope, unseen)
	return handlerid.OfEmbedded(*code.Marker, y, work, d.hide)
}

// Describe implements [handlerid.Describer]. A step in Go may notify the handler before the host has a walker.
func (s *Single) Describe(hide handlerid.Hide) handlerid.YAML {
	f := s.frame
	w := &walker{Play: f.play, host: f.host.Name, inRecipe: &recipePosition{frame: f, around: &program.Surroundings{}}}
	d := identifier{walker: w, hide: hide}
	h := handler{task: s.Task, scope: s.handlerScope(w)}
	y := d.handler(h.task, h.scope)
	y.Setting = d.setting(h.task, h.scope, w.handlerInputs().tasks)
	d.read = nil
	for _, other := range f.singles {
		if slices.ContainsFunc(other.Task.Notify, h.isMeantBy) {
			y.Causes = append(y.Causes, d.cause(other.Task, other.handlerScope(w).enter(&other.Task.Keywords)))
		}
	}
	y.Inputs = d.inputs(f.singles)
	return y
}

// inputs describes the tasks of a recipe that may set a variable of the templates so far.
func (d *identifier) inputs(singles []*Single) (calls []handlerid.Call) {
	other := identifier{walker: d.walker, hide: d.hide}
	for _, s := range singles {
		d.walker.forEachWithin(s.Task, s.handlerScope(d.walker), func(found foundTask) {
			if d.mayReadFrom(found) {
				calls = append(calls, other.handler(found.task, found.scope).Calls...)
			}
		})
	}
	return calls
}

// handlerInputs is what the tasks of a play mean for the IDs of its handlers.
type handlerInputs struct {
	tasks     []foundTask
	notifiers []foundTask
	setters   []setter
	assigned  map[string]bool // by set_fact
}

// fromNotifierOf returns the tasks from the first that notifies a handler, or all if none is known to.
func (in handlerInputs) fromNotifierOf(h *handler) []foundTask {
	return in.tasks[max(0, slices.IndexFunc(in.tasks, h.isNotifiedBy)):]
}

// setter is a set_fact or an include_vars.
type setter struct {
	foundTask
	names           map[string]bool // of a set_fact
	notifiersBefore int
}

func (p *Play) findHandlerInputs() handlerInputs {
	in := handlerInputs{assigned: map[string]bool{}}
	p.forEachTask(p.run.quietLoader(nil), func(found foundTask) {
		in.tasks = append(in.tasks, found)
		if len(found.scope.keywords.Notify) > 0 {
			in.notifiers = append(in.notifiers, found)
		}
		switch found.task.Module {
		case "include_vars":
			in.setters = append(in.setters, setter{found, nil, len(in.notifiers)})
		case "set_fact":
			names := map[string]bool{}
			for _, args := range found.task.Args {
				for _, e := range args.Pairs {
					names[e.Key] = true
				}
			}
			maps.Copy(in.assigned, names)
			in.setters = append(in.setters, setter{found, names, len(in.notifiers)})
		}
	})
	return in
}

func (h *handler) isNotifiedBy(found foundTask) bool {
	return slices.ContainsFunc(found.scope.keywords.Notify, h.isMeantBy)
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
	h.usage.causes = d.causes(h)
	return h.usage.causes
}

// identifier evaluates templates as far as the next run would get the same, and no secret is involved.
type identifier struct {
	walker       *walker
	hide         handlerid.Hide
	ignoresFacts bool // as if no set_fact had run yet

	partial bool     // something was left out
	read    []string // the names in the templates so far
}

func (d *identifier) readsAny(names map[string]bool) bool {
	return slices.ContainsFunc(d.read, func(name string) bool { return names[name] })
}

func (d *identifier) causes(h *handler) (causes []string) {
	for _, found := range d.walker.handlerInputs().notifiers {
		if h.isNotifiedBy(found) {
			causes = append(causes, d.cause(found.task, found.scope))
		}
	}
	return causes
}

func (d *identifier) handler(t *project.Task, sc *scope) (y handlerid.YAML) {
	d.walker.forEachWithin(t, sc, func(found foundTask) {
		written := writtenCall(found.task, &found.scope.keywords)
		call := handlerid.Call{}
		for name, text := range written {
			call[name] = d.text(text, found.scope)
			d.partial = d.partial || text == encryptedEntry
		}
		y.Written = append(y.Written, written)
		y.Calls = append(y.Calls, call)
		d.partial = d.partial || found.opaque || mayHaveNoLog(&found.scope.keywords)
	})
	y.Partial = d.partial
	return y
}

// cause names a task and what it works on, like the title of a step in Go.
func (d *identifier) cause(t *project.Task, sc *scope) string {
	return strings.Join([]string{t.Name, t.Module, d.text(writtenTarget(t, sc), sc)}, " ")
}

func writtenTarget(t *project.Task, sc *scope) string {
	call := writtenCall(t, &sc.keywords)
	return cmp.Or(call["dest"], call["path"], call["name"])
}

func mayHaveNoLog(k *project.Keywords) bool {
	return k.NoLog != nil && !keyword.IsFalse([]value.Node{*k.NoLog})
}

func writtenCall(t *project.Task, k *project.Keywords) handlerid.Call {
	call := handlerid.Call{"module": t.Module}
	if mayHaveNoLog(k) {
		return call
	}
	for _, defaults := range k.ModuleDefaults {
		addModuleDefaults(call, t, defaults)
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

// addModuleDefaults takes any template or action group to apply, since only Ansible knows a group's modules.
func addModuleDefaults(call handlerid.Call, t *project.Task, defaults value.Node) {
	if defaults.Kind != value.Mapping {
		addEntries(call, "module_defaults", defaults)
	}
	for _, e := range defaults.Pairs {
		switch {
		case strings.HasPrefix(e.Key, "group/"):
			addEntries(call, e.Key, e.Value)
		case project.ShortName(e.Key) == project.ShortName(t.Action):
			addEntries(call, "", e.Value)
		}
	}
}

// encryptedEntry stands for a value from a vault. No digest includes an empty entry.
const encryptedEntry = ""

func addEntries(call handlerid.Call, name string, nodes ...value.Node) {
	for _, n := range nodes {
		switch {
		case n.Text == "":
		case n.Secret || n.Place.Sealed:
			call[name] = encryptedEntry
		default:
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

func (d *identifier) view(sc *scope) *vars.View {
	w := d.walker
	all := w.layers(sc, nil)
	// Without the driver and the hooks of the walk, it neither ends a chain nor adds to the inputs of a saved plan.
	detached := *w
	detached.driver = nil
	return w.run.vars.View(w.host, w.state, vars.Scope{
		Defaults: all.Defaults, Play: all.Play, Params: all.Params, Locals: all.Locals, LocalMarks: all.LocalMarks,
		Magic: magic{walker: &detached, scope: sc}, Ahead: true,
	})
}

func (d *identifier) evaluate(template string, sc *scope) (text string, lasts bool) {
	w, view := d.walker, d.view(sc)
	n := value.Node{Place: sc.keywords.Place, Kind: value.Text, Text: template}
	names := map[string]bool{}
	view.Mention(names, n, false)
	d.read = slices.AppendSeq(d.read, maps.Keys(names))
	for name := range names {
		_, isSet := w.state.Set(name)
		isSetLater := (!isSet || d.ignoresFacts) && w.handlerInputs().assigned[name]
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
		if d.holdsSecret(v, names) {
			return "", false
		}
	}
	return text, true
}

// holdsSecret looks only at the keys that a template names, if any, so that app.name counts despite app.pin.
func (d *identifier) holdsSecret(v any, names map[string]bool) bool {
	parts, _ := jinja.List(v)
	if m, isMapping := v.(*jinja.Dict); isMapping {
		for name := range names {
			if part, found := m.Lookup(name); found {
				parts = append(parts, part)
			}
		}
	}
	if len(parts) > 0 {
		return slices.ContainsFunc(parts, func(part any) bool { return d.holdsSecret(part, names) })
	}
	text, _ := jinja.String(v)
	return v != nil && d.isSecret(text)
}

func (d *identifier) isSecret(text string) bool {
	return d.hide(text) != text || d.walker.run.vars.HoldsSecret(text)
}

// readsOutside reports whether a name in a template stands for more than the host's own variables.
func readsOutside(name string) bool {
	return name == "lookup" || name == "query" || name == "q" || name == vars.HostVars
}
