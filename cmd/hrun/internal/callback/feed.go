package callback

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge/callbacks"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
)

// feed is the format that makes events for callback plugins. Only [feed.announce] and [feed.wait] wait for
// those, and are called without the run's lock.
type feed struct {
	ctx     context.Context
	session *callbacks.Session
	mask    observe.Mask
	warn    func(labeled string)
	noDiffs bool
	logged  bool // ansible-core copies what plugins print to log_path

	plays    []observe.Play  // of all playbooks
	playbook int             // the index of the first play of the playbook that has started, or -1
	current  observe.Play    // zero before the first play
	next     callbacks.Event // see [feed.prepare]

	begun    map[string]bool    // the tasks of the batch, by [key]
	attempts map[string]attempt // the latest that has failed, by host
	included inclusions
	halt     callbacks.Event // nil unless the batch ends early
	unshown  *stats          // the recap that is left to a stdout callback
}

// attempt is a try of a task after which another is due.
type attempt struct {
	observe.Result
	number int // from 1
}

func newFeed(ctx context.Context, session *callbacks.Session, projects []observe.Project, o Options) *feed {
	f := &feed{ctx: ctx, session: session, mask: o.Mask, warn: o.Warn, noDiffs: o.NoDiffs, logged: o.Log != nil, playbook: -1, attempts: map[string]attempt{}}
	for _, p := range projects {
		f.plays = append(f.plays, p.Plays...)
	}
	return f
}

func (f *feed) wait() { f.session.Wait(f.ctx) }

// samePlay reports whether two are one play, perhaps of different builds.
func samePlay(a, b observe.Play) bool {
	return a.Tree != nil && b.Tree != nil && a.Number == b.Number && a.Tree.Playbook == b.Tree.Playbook
}

// playbookOf returns the range of the plays that are in one playbook with a play. A command may name a
// playbook twice.
func (f *feed) playbookOf(p observe.Play) (first, end int) {
	i := slices.IndexFunc(f.plays, func(other observe.Play) bool { return samePlay(p, other) })
	if i < 0 {
		return f.playbook, f.playbook
	}
	for end = 1; end < len(f.plays); end++ {
		a := f.plays[first].Tree
		b := f.plays[end].Tree
		if a.Playbook == b.Playbook && a != b {
			continue
		}
		if end > i {
			break
		}
		first = end
	}
	return first, end
}

// announce tells the plugins of a play's playbook if that is new, and waits for them. EndPlaybook ends the
// earlier one, and may be nil for the first. No host may be at work.
func (f *feed) announce(p observe.Play, endPlaybook func()) {
	first, end := f.playbookOf(p)
	if first == f.playbook {
		return
	}
	if endPlaybook != nil {
		endPlaybook()
	}
	f.playbook = first
	var plays []observe.Definition
	for _, one := range f.plays[first:end] {
		plays = append(plays, f.define(one))
	}
	f.session.Send(surrounded(p, callbacks.Event{"op": "playbook", "file": p.Tree.Playbook, "plays": plays}))
	f.wait()
}

// prepare describes a play before it starts, unless only a further batch of it does.
func (f *feed) prepare(p observe.Play) {
	f.next = callbacks.Event{"op": "play"}
	if !samePlay(p, f.current) {
		f.next = surrounded(p, callbacks.Event{"op": "play", "play": f.define(p)})
	}
}

func (f *feed) define(p observe.Play) observe.Definition {
	d := p.Define(f.mask)
	d["key"] = fmt.Sprint(p.Number, " ", p.Tree.Playbook)
	return d
}

func surrounded(p observe.Play, e callbacks.Event) callbacks.Event {
	s := p.Surroundings()
	e["groups"] = s.Groups
	e["limit"] = s.Limit
	e["files"] = s.Files
	return e
}

func (f *feed) play(p observe.Play, hasHosts bool) {
	f.endBatch()
	f.current = p
	f.begun = map[string]bool{}
	f.next["hosts"] = hasHosts
	f.session.Send(f.next)
}

func (f *feed) endBatch() {
	f.sendIncludes()
	if f.halt != nil {
		f.session.Send(f.halt)
		f.halt = nil
	}
}

func (f *feed) sendIncludes() {
	for _, i := range f.included {
		f.session.Send(callbacks.Event{"op": "include", "key": i.task, "name": i.Name, "label": i.Label, "hosts": i.hosts})
	}
	f.included = nil
}

// taskEvent returns an event that defines a task. Its identity is the same in each batch, and each time
// that a handler runs.
func (f *feed) taskEvent(op string, t observe.Task) callbacks.Event {
	e := callbacks.Event{"op": op, "key": key(t), "identity": key(t), "host": t.Host, "title": t.Title}
	if t.Handler {
		e["identity"] = t.Place.String() + " " + t.Title
	}
	if t.Define != nil {
		e["task"] = t.Define(f.mask)
		return e
	}
	e["task"] = observe.Definition{ // the playbook has no such task
		"keywords": observe.Definition{"name": t.Title, "action": "hrun"}, "module": "", "handler": t.Handler, "file": "", "line": 0,
	}
	return e
}

// begin starts a task, once for the hosts that are in step.
func (f *feed) begin(t observe.Task) {
	if !f.begun[key(t)] {
		f.sendIncludes()
	}
	f.begun[key(t)] = true
	f.session.Send(f.taskEvent("task", t))
}

func (f *feed) start(t observe.Task, _ bool) {
	if f.begun == nil { // it belongs to a Go recipe before the first play
		return
	}
	if !f.begun[key(t)] || f.current.Free || t.Module == "meta" {
		f.begin(t)
	}
	if t.Module != "meta" {
		f.session.Send(callbacks.Event{"op": "start", "key": key(t), "host": t.Host})
	}
}

func (f *feed) notify(handler observe.Task) {
	if f.begun != nil {
		f.session.Send(f.taskEvent("notify", handler))
	}
}

func (f *feed) retry(t observe.Task, left int) {
	latest := f.attempts[t.Host]
	r := judge(t, latest.Result, nil)
	r.Values["attempts"] = latest.number
	r.Values["retries"] = latest.number + left
	f.send("v2_runner_retry", r)
}

func (f *feed) item(r result) { f.send("v2_runner_item_on_"+r.outcome(), r) }

func (f *feed) result(r result) {
	if f.begun == nil {
		return
	}
	if !f.begun[key(r.task)] {
		f.start(r.task, false)
	}
	host := r.task.Host
	switch {
	case r.task.Module == "meta" && r.status == ok:
		if r.task.Flushes {
			f.session.Send(callbacks.Event{"op": "flush", "host": host})
		}
	case r.Values["unreachable"] == true:
		f.send("v2_runner_on_unreachable", r)
	default:
		f.send("v2_runner_on_"+r.outcome(), r)
	}
	if r.status >= failed {
		f.session.Send(callbacks.Event{"op": "leave", "host": host})
	}
	for _, i := range r.includes {
		f.included.add(r.task, i)
	}
	if f.current.Free {
		f.sendIncludes()
	}
}

// outcome returns the end of the name of the callback's method.
func (r result) outcome() string {
	switch {
	case r.failed():
		return "failed"
	case r.status == skipped || r.status == waiting:
		return "skipped"
	}
	return "ok"
}

func (f *feed) send(method string, r result) {
	if !f.begun[key(r.task)] {
		return
	}
	e := callbacks.Event{
		"op": "result", "method": method, "key": key(r.task), "host": r.task.Host, "title": r.task.Title, "values": f.values(method, r),
		"loops": len(r.items) > 0, "hidden": r.Hidden, "ignored": r.status == ignored, "delegate": r.Delegate, "why": r.why,
	}
	if f.showsPrinted() && r.prints() {
		e["printed"] = f.values(method, r.asPrinted())
	}
	f.session.Send(e)
}

// showsPrinted reports whether a stdout callback gets what tasks print on purpose. No other plugin does.
func (f *feed) showsPrinted() bool { return f.session.HasStdout() && !f.logged }

// values returns those of a result as a method of the plugins gets them.
func (f *feed) values(method string, r result) object {
	values := r.document()
	if strings.HasPrefix(method, "v2_runner_item_") {
		values["_ansible_item_label"] = r.Label
	}
	if r.speaks() {
		values["_ansible_verbose_always"] = true
	}
	if r.gathers() {
		values["_ansible_verbose_override"] = true
	}
	if f.noDiffs {
		dropDiffs(values)
	}
	return values
}

func dropDiffs(values object) {
	delete(values, "diff")
	items, _ := values["results"].([]any)
	for _, item := range items {
		if own, isObject := item.(object); isObject {
			delete(own, "diff")
		}
	}
}

func (f *feed) finish(s *stats) {
	f.endBatch()
	custom, warnings := s.artifacts(s.custom)
	e := callbacks.Event{"op": "stats", "hosts": s.summary(), "custom": custom}
	if f.showsPrinted() {
		e["printed"], warnings = s.artifacts(s.printed)
	}
	for _, text := range warnings {
		f.warn(text)
	}
	f.session.Send(e)
}
