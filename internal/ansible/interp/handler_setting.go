package interp

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Handlers with the same arguments may still do different things:
//
//	- {name: restart, script: restart.sh, remote_user: shop}
//
// So everything about a task counts unless it is listed here, and what cannot be compared makes the action unknown.

// isOutsideSetting takes a field of a task or of its loop.
func isOutsideSetting(field string) bool {
	switch field {
	case "Place", "Name", "Tags", "Listen", "Label", "Diff", "Throttle", "Register", "KeyValue", "Code", "AnyErrorsFatal", "BecomeMethod":
		return true // they do not change what it does
	case "Action", "Module", "Collections", "Args", "ModuleDefaults", "Environment", "Notify", "Items":
		return true // see [writtenCall]
	case "Keywords", "Block", "Role", "Apply", "Vars", "When", "NoLog", "Lookup", "Become", "BecomeUser":
		return true // [settingReader.task] sees their effect
	}
	return false
}

var (
	printedItem = lazyregexp.New(`\{\{\s*item(\.\w+)*\s*\}\}`)
	changeTest  = lazyregexp.New(`^\w+( is |\.)changed$`) // a pending handler gets that result from its record
)

// settingReader builds a [handlerid.Setting], which is unknown if its identifier is partial.
type settingReader struct {
	identifier
	setting    handlerid.Setting
	withinPlay bool // it is compared only with other runs of its play, where a name means the same script or module
}

// setting takes the tasks that may set variables without the walker knowing their values.
func (d *identifier) setting(t *project.Task, sc *scope, unseen []foundTask) handlerid.Setting {
	r := settingReader{identifier: identifier{walker: d.walker, hide: d.hide}}
	return r.describe(t, sc, unseen)
}

func (r *settingReader) describe(t *project.Task, sc *scope, unseen []foundTask) handlerid.Setting {
	r.walker.forEachWithin(t, sc, r.task)
	r.setting.Unknown = r.partial || slices.ContainsFunc(unseen, r.mayReadFrom)
	return r.setting
}

// acrossTargets identifies a handler in an unchanged play whose tasks get other targets, as with
// "dest: /srv/{{ release }}". The failed release may never run again, so its copy would stay forever.
// As in [identifier.isAssignedLater], what other roles include does not count.
func (d *identifier) acrossTargets(h *handler, y handlerid.YAML) handlerid.ID {
	y.Causes = nil
	var unseen []foundTask
	for _, found := range d.walker.handlerInputs().fromNotifierOf(h) {
		t, role := found.task, found.scope.qualified("")
		if h.isNotifiedBy(found) {
			y.Causes = append(y.Causes, fmt.Sprintln(t.Name, t.Module, writtenTarget(t, found.scope)))
		}
		setsAny := found.opaque || t.Module == "include_vars"
		if !setsAny || role == "" || role == h.scope.qualified("") {
			unseen = append(unseen, found)
		}
	}
	r := settingReader{identifier: identifier{walker: d.walker, hide: d.hide}, withinPlay: true}
	y.Setting = r.describe(h.task, h.scope, unseen)
	return handlerid.WithinHome(y, d.hide)
}

// tasksWithRole returns the tasks of the play, and those that a Go role has in YAML. What the role assigns in Go
// counts as a set_fact.
func (d *identifier) tasksWithRole(code *goStep, sc *scope) []foundTask {
	w, work := d.walker, code.of.work
	all := slices.DeleteFunc(slices.Clone(w.handlerInputs().tasks), func(found foundTask) bool { return w.isGoInclude(found.task) })
	for s := range program.Walk(work.Steps...) {
		if s.Kind == program.Stream && work.YAML(s) != nil {
			w.forEachWithin(work.YAML(s).Tasks[0], sc, func(found foundTask) { all = append(all, found) })
		}
	}
	assigned := value.Node{Kind: value.Mapping, Pairs: slices.Clone(work.Assigned.Included.Pairs)}
	for name := range work.Assigned.Set.All {
		assigned.Pairs = append(assigned.Pairs, value.Entry{Key: fmt.Sprint(name)})
	}
	return append(all, foundTask{task: &project.Task{Module: "set_fact", Args: []value.Node{assigned}}})
}

// mayReadFrom reports whether a task may set a variable of the templates so far.
func (d *identifier) mayReadFrom(found foundTask) bool {
	t := found.task
	return slices.ContainsFunc(d.read, func(name string) bool {
		sets := func(args value.Node) bool { return mayHaveKey(args, name) }
		return found.opaque || t.Module == "include_vars" || slices.Contains(registerNames(t), name) ||
			t.Module == "set_fact" && slices.ContainsFunc(t.Args, sets)
	})
}

func mayHaveKey(args value.Node, key string) bool {
	_, has := args.Get(key)
	return has || args.Kind != value.Mapping
}

func (r *settingReader) task(found foundTask) {
	t, sc := *found.task, found.scope
	t.Keywords = sc.keywords
	r.partial = r.partial || found.opaque || mayHaveNoLog(&t.Keywords) || r.mayReadFiles(&t)
	for name, text := range writtenCall(found.task, &t.Keywords) {
		r.partial = r.partial || text == encryptedEntry && t.Block == nil
		if t.Loop != nil && t.Loop.Var == nil {
			text = printedItem().ReplaceAllString(text, "item")
		}
		if r.text(text, sc) == "" {
			r.setting.AddEmpty(len(r.setting.Logins), name)
		}
	}
	for _, args := range t.Args {
		r.addEmptyParts("", args)
	}
	for _, environment := range t.Environment {
		r.addEmptyParts("environment", environment)
	}
	if len(t.Notify) == 0 && t.Register == nil { // then it decides only what is reported
		t.ChangedWhen = nil
	}
	entries := handlerid.Call{}
	r.addFields(entries, reflect.ValueOf(t))
	if t.Module == goTask { // it has no call
		addEntries(entries, "environment", t.Environment...)
	}
	for _, condition := range t.When {
		if !changeTest().MatchString(condition.Text) {
			entries["when "+condition.Text] = "{{ " + condition.Text + " }}"
		}
	}
	r.partial = r.partial || entries.HasSecret(r.hide)
	for name, text := range entries {
		r.partial = r.partial || text == encryptedEntry
		r.setting.Values = append(r.setting.Values, fmt.Sprint(len(r.setting.Logins), name, "=", r.text(text, sc)))
	}
	r.addLogin(sc)
}

// addEmptyParts finds what [addEntries] leaves out.
func (r *settingReader) addEmptyParts(name string, n value.Node) {
	add := func(key string, part value.Node) {
		key = strings.TrimPrefix(name+"."+key, ".")
		if part.Text == "" && len(part.Items)+len(part.Pairs) == 0 {
			r.setting.AddEmpty(len(r.setting.Logins), key)
		}
		r.addEmptyParts(key, part)
	}
	for i, item := range n.Items {
		add(fmt.Sprint(i), item)
	}
	for _, e := range n.Pairs {
		add(e.Key, e.Value)
	}
}

// mayReadFiles is about the control node. Their content would prove nothing, since the run may still change it.
func (r *settingReader) mayReadFiles(t *project.Task) bool {
	if t.Loop != nil && !slices.Contains([]string{"", "items", "list"}, t.Loop.Lookup) {
		return true
	}
	if t.Block != nil || t.Module == goTask || r.walker.includes(t) {
		return false
	}
	if r.withinPlay { // a source may be a template, or be made by the run
		return slices.ContainsFunc(t.Args, func(args value.Node) bool { return mayHaveKey(args, "src") || mayHaveKey(args, "template") })
	}
	m, native := r.walker.run.modules[t.Module]
	return !native || len(m.Sources.Params) > 0
}

func (r *settingReader) addFields(entries handlerid.Call, v reflect.Value) {
	for _, field := range reflect.VisibleFields(v.Type()) {
		f := v.FieldByIndex(field.Index)
		if f.IsZero() || isOutsideSetting(field.Name) {
			continue
		}
		switch written := f.Interface().(type) {
		case *value.Node:
			addEntries(entries, field.Name, *written)
		case []value.Node:
			addEntries(entries, field.Name, value.Node{Items: written})
		case *project.Loop:
			r.addFields(entries, f.Elem())
		default:
			r.partial = true
		}
	}
}

// addLogin also covers the variables that override the keywords.
func (r *settingReader) addLogin(sc *scope) {
	k := &keyword.Evaluator{View: r.view(sc).WithoutLoginKeywords()}
	written := vars.LoginKeywords{RemoteUser: k.Text(sc.keywords.RemoteUser), BecomeUser: k.Text(sc.keywords.BecomeUser)}
	if k.Value(sc.keywords.Become) != nil {
		written.Become = new(k.Bool(sc.keywords.Become, false))
		r.text(sc.keywords.Become.Text, sc)
	}
	login, err := k.View.Login(written)
	c, usual := login.Host.Connection, r.walker.run.vars.Host(r.walker.host).Connection
	if c.Kind != usual.Kind || c.Address != usual.Address || c.Port != usual.Port {
		r.setting.Values = append(r.setting.Values, fmt.Sprintln(c.Kind, c.Address, c.Port))
	}
	r.partial = r.partial || err != nil || k.Err != nil
	r.setting.Logins = append(r.setting.Logins, c)
}
