package plans

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/outlet"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The aspects that need a name in the code.
const (
	change  = "change" // of a thing that has no properties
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
			r.thing(s).doubt(whyWaits)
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
			r.plan.unsteady[r.placed(s)] = r.hide(&thing{Source: r.source(), vague: true})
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

func (r reader) hide(t *thing) *thing {
	t.hidden, t.unnamed = t.hidden || r.Step.Hidden || r.Step.Terse, t.unnamed || r.Step.Hidden
	return t
}

func (r reader) thing(s subject) *thing { return r.hide(r.plan.thing(r.placed(s), r.source())) }

// onlyRereads reports whether the task only refreshes the package lists, or has systemd read its
// files again. Typed tasks do both only if it is needed.
func (r reader) onlyRereads() bool {
	return r.Task.String() == "reload systemd" ||
		len(r.Alters) > 0 && !slices.ContainsFunc(r.Alters, func(a effect.Resource) bool { return a.Kind != effect.PackageLists })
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
	return s.kind == string(effect.Path) && other.kind == s.kind && strings.HasPrefix(other.name, s.name+"/")
}

// files notes the results of the task's model. They replace what earlier tasks have left there.
func (r reader) files() {
	for _, f := range r.Files {
		s := subject{string(effect.Path), f.Path}
		if f.Type == effect.Absent {
			maps.DeleteFunc(r.plan.things, func(other subject, _ *thing) bool { return s.holds(other) })
		}
		t := r.thing(s)
		if !r.Waiting {
			t.maybe = ""
		} else if len(t.aspects) == 0 {
			t.maybe = whyWaits
		}
		t.aspects, t.private = map[string]aspect{}, t.private || f.Type == effect.Regular && f.Mode&0o044 == 0
		set := func(name, value string) { t.aspects[name] = aspect{value: value} }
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
			t.doubt("leaves content that cannot be read")
		case c.HasText:
			t.aspects[content] = aspect{value: c.SHA256, text: &c.Text}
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
	t := r.thing(s)
	t.private = t.private || step.Private
	earlier := t.aspects[step.Field]
	if earlier.dialect == "" { // the forecast's, from which this step was planned
		earlier = aspect{}
	}
	switch kind := effect.Kind(s.kind); {
	case kind == effect.Unit && step.Field == state:
		t.then(state, r.unitState(step))
	case kind == effect.Unit && (step.Field == "boot" || step.Field == "mask"):
		t.aspects[step.Field] = aspect{value: step.Want}
	case kind == effect.User || kind == effect.Group:
		t.account(step, dialect)
	case outlet.IsContent(step.Field, step.Was, step.Want) || earlier.text != nil:
		text := step.Want
		if earlier.text != nil { // this step was planned without that one, so it does not replace it
			text = *earlier.text + text
		}
		t.aspects[step.Field] = aspect{value: effect.Text(earlier.value + step.Want).SHA256, text: &text, dialect: dialect, ownWords: true}
	default:
		t.then(step.Field, step.Want)
		t.aspects[step.Field] = aspect{value: t.aspects[step.Field].value, dialect: dialect, ownWords: true}
	}
	if strings.Contains(step.Want, sh.Masked) || earlier.value == sh.Masked {
		t.aspects[step.Field] = aspect{value: sh.Masked, dialect: dialect, ownWords: true}
	}
}

// unitState returns the state that the task asks for. A step only says what that comes to now,
// whereas the action of a handler does not look.
func (r reader) unitState(step tasks.Step) string {
	switch t := r.Task.(type) {
	case initsys.Service:
		return t.State
	case service.Service:
		return string(t.State)
	}
	return cmp.Or(map[string]string{"active": "started", "inactive": "stopped"}[step.Want], step.Want)
}

// then adds to an aspect that is a series of events.
func (t *thing) then(name, event string) {
	if before, ok := t.aspects[name]; ok {
		event = before.value + ", then " + event
	}
	t.aspects[name] = aspect{value: event}
}

// The options of package managers that change what else is installed or removed.
var (
	installOptions = lazyregexp.New(`--(no-)?install-recommends|install_weak_deps=\w+`)
	removalOptions = lazyregexp.New(`\bpurge\b`)
)

// packages reads a step that has a line for each package: its name, and its state or version.
func (r reader) packages(step tasks.Step) {
	const absent = "not-installed"
	for line := range strings.SplitSeq(step.Want, "\n") {
		name, want, _ := strings.Cut(line, " ")
		verb := "upgrade"
		switch {
		case want == absent:
			verb = "remove"
		case want == "installed" || slices.Contains(strings.Split(step.Was, "\n"), name+" "+absent):
			verb = "install"
		}
		if strings.Contains(string(step.Do), name+"="+want) { // otherwise it is only today's version
			verb += " " + want
		}
		t := r.thing(subject{string(effect.Package), name})
		options := installOptions
		t.then(change, verb)
		if want == absent {
			options = removalOptions
		}
		if given := options().FindString(string(step.Do)); given != "" { // the host may have it as its default
			t.aspects["options"] = aspect{value: strings.TrimPrefix(given, "--"), dialect: "options"}
		}
	}
}

// account reads a step of a user or a group. That of a new one is "present, NAME VALUE, ...".
func (t *thing) account(step tasks.Step, dialect string) {
	set := func(name, value string) {
		switch name {
		case "groups":
			names := strings.FieldsFunc(value, func(c rune) bool { return c == ',' || c == ' ' })
			slices.Sort(names)
			t.aspects[name] = aspect{value: strings.Join(names, " ")}
		case change, "uid", "gid", "comment":
			t.aspects[name] = aspect{value: value}
		case "group", "home", "shell": // one task may spell out the default
			t.aspects[name] = aspect{value: value, dialect: dialect}
		default:
			t.aspects[name] = aspect{value: value, dialect: dialect, ownWords: true}
		}
	}
	switch {
	case step.Want == "absent":
		set(change, "remove")
	case step.Was == "absent" && (step.Field == "user" || step.Field == "group"):
		set(change, "create")
		details, rest, _ := strings.Cut(step.Want, ", comment ") // which may hold anything
		comment, expires, _ := strings.Cut(rest, ", expires ")
		for _, detail := range append(strings.Split(details, ", ")[1:], "comment "+comment, "expires "+expires) {
			if name, value, _ := strings.Cut(detail, " "); value != "" {
				set(name, value)
			}
		}
	default:
		set(step.Field, step.Want)
	}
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
	var t *thing
	switch a := action.(type) {
	case systemd.DaemonReload:
		return true
	case service.Action:
		if a.State == "" {
			return true
		}
		t = r.thing(subjectOf(effect.Resource{Kind: effect.Unit, Name: a.Name}))
		t.then(state, string(a.State))
		if a.State == service.Started || a.State == service.Stopped {
			t.maybe = "only looks at the unit when it runs"
		}
	case systemd.Restart:
		t = r.thing(subjectOf(effect.Resource{Kind: effect.Unit, Name: string(a)}))
		t.then(state, "restarted")
	case systemd.Reload:
		t = r.thing(subjectOf(effect.Resource{Kind: effect.Unit, Name: string(a)}))
		t.then(state, "reloaded")
	default:
		t = r.thing(subject{taskKind, r.Task.String()})
		t.aspects[change] = aspect{value: "run", dialect: fmt.Sprintf("%T", action)}
		t.why = "does not say what it would do"
	}
	if r.Waiting {
		t.doubt(whyWaits)
	}
	return true
}
