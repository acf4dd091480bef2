package plans

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/services"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The attributes that need a name in the code.
const (
	change  = "change" // of a resource that has no properties
	content = "content"
	state   = "state"
)

// reader translates one task to its effects.
type reader struct {
	program.Planned
	plan    *plan
	exports sh.Script // of the keyword environment
}

// add notes what a task does, and reports whether it is known what that concerns.
func (p *plan) add(task program.Planned) bool {
	var exports sh.Script
	for {
		outer, wraps := task.Task.(interface{ Inner() tasks.Task })
		if !wraps {
			break
		}
		if e, ok := outer.(interface{ Exports() sh.Script }); ok && strings.HasPrefix(string(e.Exports()), "export ") {
			exports += e.Exports()
		}
		task.Task = outer.Inner()
	}
	r := reader{task, p, exports}
	r.name()
	if task.InSync {
		return true
	}
	if task.Step.Bridged {
		return false // its event has all that is known
	}
	if m := task.Step.Marker; m != nil {
		_, action := program.UserOf(m.Action)
		return r.handler(action)
	}
	if h, ok := task.Task.(interface{ Action() tasks.Action }); ok { // the same in a playbook
		return r.handler(h.Action())
	}
	if c, ok := commandOf(task.Task); ok {
		r.command(c)
		return true
	}
	isFile := func(a effect.Resource) bool { return a.Kind == effect.Path || a.Kind == effect.Tree }
	switch {
	case r.onlyRereads():
	case task.Exact && len(task.Files) > 0 && !slices.ContainsFunc(task.Alters, func(a effect.Resource) bool { return !isFile(a) }):
		r.files()
	case task.Waiting:
		subjects := r.subjects()
		for _, s := range subjects {
			r.resource(s).doubt(whyWaits)
		}
		return len(subjects) > 0
	default:
		for _, step := range task.Steps {
			r.step(step)
		}
	}
	return true
}

// name notes what the task concerns, whether or not it changes that.
func (r reader) name() {
	for _, a := range slices.Concat(r.Reads, r.Alters) {
		s := r.placed(subjectOf(a))
		r.plan.named[s] = true
		if a.Kind == effect.Tree && slices.Contains(r.Alters, a) {
			r.plan.trees = append(r.plan.trees, s)
		}
	}
	subjects := r.subjects()
	if c, ok := commandOf(r.Task); ok {
		subjects = []subject{{commandKind, canonical(c.line)}}
		r.plan.named[r.placed(subjects[0])] = true
	}
	if r.Provisional && r.Step.Marker == nil && !r.onlyRereads() {
		for _, s := range subjects {
			r.plan.unsteady[r.placed(s)] = r.hide(&resource{Source: r.source(), vague: true})
		}
	}
}

// placed adds the delegate to a subject.
func (r reader) placed(s subject) subject {
	if on := r.Step.On; on != nil {
		s.name += " on " + on.Name
	}
	return s
}

func (r reader) source() Source {
	return Source{Task: bare(r.Step.Title), Place: cmp.Or(r.Step.Where().Place, r.Step.Caller.String())}
}

func (r reader) hide(res *resource) *resource {
	res.hidden = res.hidden || r.Step.Hidden || r.Step.Terse
	res.unnamed = res.unnamed || r.Step.Hidden
	return res
}

func (r reader) resource(s subject) *resource {
	return r.hide(r.plan.resource(r.placed(s), r.source()))
}

// onlyRereads reports whether the task only refreshes the package lists, or has systemd read its
// files again. Typed tasks do both only if it is needed.
func (r reader) onlyRereads() bool {
	_, reloads := r.Task.(service.DaemonReload)
	if reloads || services.IsDaemonReload(r.Task) {
		return true
	}
	altersMore := slices.ContainsFunc(r.Alters, func(a effect.Resource) bool { return a.Kind != effect.PackageLists })
	return len(r.Alters) > 0 && !altersMore
}

// subjects returns what the task names. It leaves out the files of an account, a unit or a package,
// and the directories on the way to a file.
func (r reader) subjects() (all []subject) {
	for _, kinds := range [][]effect.Kind{{effect.Package}, {effect.User}, {effect.Group}, {effect.Unit}, {effect.Path, effect.Tree}} {
		for _, a := range r.Alters {
			if slices.Contains(kinds, a.Kind) && a.Name != "" && a.Name != effect.Unnamed && !strings.Contains(a.Name, effect.Wildcard) {
				all = append(all, subjectOf(a))
			}
		}
		if len(all) > 0 && (kinds[0] == effect.User || kinds[0] == effect.Group) {
			return all[:1] // the others are its numbers
		}
		if found := all; len(found) > 0 {
			return slices.DeleteFunc(slices.Clone(found), func(dir subject) bool { return slices.ContainsFunc(found, dir.holds) })
		}
	}
	return nil
}

func subjectOf(r effect.Resource) subject {
	switch r.Kind {
	case effect.Path, effect.Tree:
		return subject{string(effect.Path), path.Clean(r.Name)}
	case effect.Unit:
		return subject{string(r.Kind), strings.TrimSuffix(r.Name, ".service")}
	}
	return subject{string(r.Kind), r.Name}
}

// holds reports whether both are paths, and the other is below s.
func (s subject) holds(other subject) bool {
	return s.kind == string(effect.Path) && other.kind == s.kind && subpath.Below(other.name, s.name)
}

// files notes the results of the task's model. They replace what earlier tasks have left there.
func (r reader) files() {
	for _, f := range r.Files {
		s := subject{string(effect.Path), f.Path}
		if f.Type == effect.Absent {
			maps.DeleteFunc(r.plan.resources, func(other subject, _ *resource) bool { return s.holds(other) })
		}
		res := r.resource(s)
		if !r.Waiting {
			res.maybe = ""
		} else if len(res.attributes) == 0 {
			res.maybe = whyWaits
		}
		res.attributes, res.private = map[string]attribute{}, res.private || f.Type == effect.Regular && f.Mode&0o044 == 0
		set := func(name, value string) { res.attributes[name] = attribute{value: value} }
		set("type", map[effect.Type]string{
			effect.Absent: "absent", effect.Regular: "file", effect.Directory: "directory", effect.Link: "link to " + f.Target, effect.Special: "special file",
		}[f.Type])
		if f.Type == effect.Absent {
			continue
		}
		set("owner", f.User+":"+f.Group)
		if f.Type != effect.Link {
			set("mode", fmt.Sprintf("%o", f.Mode))
		}
		switch c := f.Content; {
		case f.Type != effect.Regular:
		case c.SHA256 == "":
			res.doubt("leaves content that cannot be read")
		case c.HasText:
			res.attributes[content] = attribute{value: c.SHA256, text: &c.Text}
		default:
			set(content, c.SHA256)
		}
	}
}

// step notes one step of a task whose result the forecast does not have.
func (r reader) step(step tasks.Step) {
	if step.Field == "packages" {
		r.packages(step)
		return
	}
	s, dialect := subject{taskKind, r.Task.String()}, fmt.Sprintf("%T", r.Task)
	if subjects := r.subjects(); len(subjects) == 1 {
		s = subjects[0]
	}
	if s.kind == string(effect.Unit) && step.Field == "unit files" {
		return // see onlyRereads
	}
	res := r.resource(s)
	res.private = res.private || step.Private
	earlier := res.attributes[step.Field]
	if earlier.dialect == "" { // the forecast's, from which this step was planned
		earlier = attribute{}
	}
	switch kind := effect.Kind(s.kind); {
	case kind == effect.Unit && step.Field == state:
		res.then(state, r.unitState(step))
	case kind == effect.Unit && (step.Field == "boot" || step.Field == "mask"):
		res.attributes[step.Field] = attribute{value: step.Want}
	case kind == effect.User || kind == effect.Group:
		res.account(r.Task, step, dialect)
	case outlet.IsContent(step.Field, step.Was, step.Want) || earlier.text != nil:
		text := step.Want
		if earlier.text != nil { // this step was planned without that one, so it does not replace it
			text = *earlier.text + text
		}
		res.attributes[step.Field] = attribute{value: effect.Text(earlier.value + step.Want).SHA256, text: &text, dialect: dialect, ownWords: true}
	default:
		res.then(step.Field, step.Want)
		res.attributes[step.Field] = attribute{value: res.attributes[step.Field].value, dialect: dialect, ownWords: true}
	}
	if strings.Contains(step.Want, sh.Masked) || earlier.value == sh.Masked {
		res.attributes[step.Field] = attribute{value: sh.Masked, dialect: dialect, ownWords: true}
	}
}

// unitState returns the state that the task asks for. A step only says what that comes to now,
// whereas the action of a handler does not look.
func (r reader) unitState(step tasks.Step) string {
	switch task := r.Task.(type) {
	case initsys.Service:
		return task.State
	case service.Service:
		return string(task.State)
	}
	return cmp.Or(map[string]string{"active": "started", "inactive": "stopped"}[step.Want], step.Want)
}

// then adds to an attribute that is a series of events.
func (res *resource) then(name, event string) {
	if before, ok := res.attributes[name]; ok {
		event = before.value + ", then " + event
	}
	res.attributes[name] = attribute{value: event}
}

// handler notes the action of a typed handler. Its name comes with its event.
func (r reader) handler(action tasks.Action) bool {
	if !r.Waiting && !slices.ContainsFunc(r.Steps, func(s tasks.Step) bool { return s.Op == tasks.Run }) {
		return true // it is no longer needed
	}
	if c, ok := commandOf(action); ok {
		r.command(c)
		return true
	}
	var res *resource
	switch a := action.(type) {
	case systemd.DaemonReload:
		return true
	case service.Action:
		if a.State == "" {
			return true
		}
		res = r.resource(subjectOf(effect.Resource{Kind: effect.Unit, Name: a.Name}))
		res.then(state, string(a.State))
		if a.State == service.Started || a.State == service.Stopped {
			res.maybe = "only looks at the unit when it runs"
		}
	case systemd.Restart:
		res = r.resource(subjectOf(effect.Resource{Kind: effect.Unit, Name: string(a)}))
		res.then(state, "restarted")
	case systemd.Reload:
		res = r.resource(subjectOf(effect.Resource{Kind: effect.Unit, Name: string(a)}))
		res.then(state, "reloaded")
	default:
		res = r.resource(subject{taskKind, r.Task.String()})
		res.attributes[change] = attribute{value: "run", dialect: fmt.Sprintf("%T", action)}
		res.why = "does not say what it would do"
	}
	if r.Waiting {
		res.doubt(whyWaits)
	}
	return true
}
