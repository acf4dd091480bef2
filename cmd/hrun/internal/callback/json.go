package callback

import (
	"fmt"
	"maps"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/value"
)

type object = map[string]any

// document is the format of ansible.posix.json: one object, printed when the run has ended.
type document struct {
	*screen
	plays   []any
	current object            // the last play
	tasks   map[string]object // its tasks, by [key]
	ids     int
}

func now() string { return time.Now().UTC().Format("2006-01-02T15:04:05.000000Z") }

// describe returns the header of a play or a task that starts now.
func (d *document) describe(name string, at value.Place) object {
	d.ids++
	return object{"name": name, "path": place(at), "id": fmt.Sprintf("00000000-0000-0000-0000-%012x", d.ids), "duration": object{"start": now()}}
}

func (d *document) play(p observe.Play, _ bool) { d.addPlay(p.Name, p.Tree.Place) }

func (d *document) addPlay(name string, at value.Place) {
	d.current, d.tasks = object{"play": d.describe(name, at), "tasks": []any{}}, map[string]object{}
	d.plays = append(d.plays, d.current)
}

func (d *document) start(t observe.Task, _ bool) {
	if d.current == nil { // a host has failed before the first play
		d.addPlay("", value.Place{})
	}
	if d.tasks[key(t)] == nil {
		d.tasks[key(t)] = object{"task": d.describe(t.Title, t.Place), "hosts": object{}}
		d.current["tasks"] = append(d.current["tasks"].([]any), d.tasks[key(t)])
	}
}

func (*document) retry(observe.Task, int) {}
func (*document) item(result)             {}

func (d *document) result(r result) {
	d.start(r.task, false)
	if r.task.Module == "meta" && r.status == ok {
		return
	}
	values := r.document()
	values["action"] = r.task.Action
	if r.task.ID == "" || r.task.Place.File == "" {
		delete(values, "action")
	}
	maps.DeleteFunc(values, func(key string, v any) bool { return v == false && (key == "failed" || key == "skipped") })
	task := d.tasks[key(r.task)]
	task["hosts"].(object)[r.task.Host] = values
	for _, header := range []any{task["task"], d.current["play"]} {
		header.(object)["duration"].(object)["end"] = now()
	}
}

// document returns the values of a result, with its items and differences.
func (r result) document() object {
	values := r.without("diff")                                              // the engine's is masked more thoroughly
	if r.task.Module == "include_tasks" && r.Label != "" && r.status == ok { // to Ansible, such an item has not run
		delete(values, "changed")
		delete(values, "failed")
	}
	var diffs, items []any
	for _, d := range r.differences() {
		diffs = append(diffs, object{"before": d.before, "after": d.after, "before_header": d.beforeHeader, "after_header": d.afterHeader})
	}
	if diffs != nil {
		values["diff"] = diffs
	}
	for _, item := range r.items {
		own := item.document()
		own["_ansible_item_label"] = item.Label
		items = append(items, own)
	}
	if items != nil {
		values["results"] = items
	}
	values["_ansible_no_log"] = r.Hidden
	return values
}

// summary returns the counts of each host.
func (s *stats) summary() object {
	hosts := object{}
	for name, c := range s.hosts {
		hosts[name] = object{
			"ok": c.ok, "changed": c.changed, "unreachable": c.unreachable, "failures": c.failed,
			"skipped": c.skipped, "rescued": c.rescued, "ignored": c.ignored,
		}
	}
	return hosts
}

func (d *document) finish(s *stats) {
	custom := object{}
	global := object{}
	for host, data := range s.custom {
		if d.CustomStats && host == "" {
			global = data
		} else if d.CustomStats {
			custom[host] = data
		}
	}
	d.write(d.Stdout, toJSON(object{"plays": d.plays, "stats": s.summary(), "custom_stats": custom, "global_custom_stats": global}, d.Indent))
}
