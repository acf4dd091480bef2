package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
)

// Outline is what a play consists of.
type Outline struct {
	Tasks  []Entry  // the calls that the run selects, and the handlers
	Tags   []string // of all tasks, selected or not, sorted
	Become bool     // the play or one of its tasks may set become
	Opaque bool     // it has includes that are not known before the run
}

// Entry is a task of an [Outline].
type Entry struct {
	Name    string // with its role; may be a template
	Tags    []string
	Handler bool
	Opaque  bool // an include whose tasks are not listed
}

// OutlineOf lists the tasks and tags of a play.
func OutlineOf(w walk.Walker, play *project.Play) Outline {
	o := Outline{Become: becomes(play.Keywords)}
	tags, handlers := map[string]bool{}, map[string]bool{}
	ofPlay, _ := project.TagNames(play.Tags, nil)
	for _, tag := range ofPlay {
		tags[tag] = true
	}
	w.Walk(play, func(v walk.Visit) {
		o.Become = o.Become || becomes(v.Keywords) || v.Apply != nil && becomes(*v.Apply)
		o.Opaque = o.Opaque || v.Opaque
		for _, tag := range v.AllTags {
			tags[tag] = true
		}
		key := fmt.Sprint(v.Place, v.Name)
		if v.Block != nil || !v.Selected || v.Handler && (handlers[key] || v.IsGo()) {
			return
		}
		handlers[key] = v.Handler
		name := cmp.Or(v.Name, v.Action)
		if v.Name == "" && (v.Module == "include_tasks" || v.Module == "include_role" || v.Module == "meta") {
			name += " " + v.Target().Text
		}
		if v.IsGo() {
			name, v.Opaque = "Go role (a host may have other tasks than these)", false
		}
		if v.In != nil {
			name = v.In.Name + " : " + name
		}
		o.Tasks = append(o.Tasks, Entry{Name: name, Tags: v.AllTags, Handler: v.Handler, Opaque: v.Opaque})
	})
	o.Tags = slices.Sorted(maps.Keys(tags))
	return o
}

func becomes(k project.Keywords) bool {
	if k.Vars != nil {
		if n, ok := k.Vars.Get("ansible_become"); ok {
			return walk.MayBeTrue(&n)
		}
	}
	return walk.MayBeTrue(k.Become)
}
