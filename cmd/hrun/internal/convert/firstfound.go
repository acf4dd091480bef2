package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// The patterns are for text that [compact] returns.
var (
	firstFoundCall = lazyregexp.New(`^\{\{(lookup|query|q)\('first_found',(\w+)((?:,errors='ignore'|,wantlist=[Tt]rue)*)\)\}\}$`)
	firstOfList    = lazyregexp.New(`^\{\{(\w+)(\[0\]|\|first)?\}\}$`)
)

func compact(template string) string {
	return strings.NewReplacer(" ", "", `"`, "'", "ansible.builtin.", "", "\n", "").Replace(template)
}

// search returns the names that an include tries, and their directories. It reports whether it uses
// first_found, and notes in the choice how.
func (u *unit) search(c context, t *project.Task, target value.Node, ch *choice) (terms []value.Node, dirs []string, searches bool, err error) {
	overItems := t.Loop != nil && compact(target.Text) == "{{"+loopVariable(t.Loop)+"}}"
	if overItems && project.ShortName(t.Loop.Lookup) == "first_found" {
		terms, dirs, ch.optional = firstFound(t.Loop.Items)
		ch.looped = true
		return terms, dirs, true, nil
	}
	call, wantsList := target, false
	ch.looped = overItems && t.Loop.Lookup == ""
	if ch.looped {
		call, wantsList = t.Loop.Items, true
	}
	m := firstOfList().FindStringSubmatch(compact(target.Text))
	setter := (*project.Task)(nil)
	if m != nil && t.Module == "include_vars" && t.Loop == nil {
		setter = u.onlySetter(t, m[1])
		if setter != nil {
			call, _ = argumentsOf(setter).Get(m[1])
			c, wantsList = context{}.withVars(setter.Keywords), m[2] != ""
		}
	}
	var options *value.Node
	m = firstFoundCall().FindStringSubmatch(compact(call.Text))
	if m != nil && wantsList == (m[1] != "lookup" || strings.Contains(m[3], "wantlist")) {
		if l, isLocal := c.local(m[2]); isLocal {
			options = l.node
		} else if v := u.find(m[2]); v != nil && v.fixed && !v.assigned {
			options = v.written
		}
	}
	switch {
	case options == nil && ch.looped:
		return nil, nil, false, errNoChoice
	case options == nil:
		return []value.Node{target}, []string{""}, false, nil
	case setter != nil && slices.ContainsFunc(u.usesOf(*options).names, func(name string) bool { return factKind(name) == shape.Unknown && name != "role_path" }):
		return nil, nil, false, errNoChoice // it may have changed since
	}
	terms, dirs, skips := firstFound(*options)
	ch.optional = ch.looped && (skips || strings.Contains(m[3], "ignore"))
	return terms, dirs, true, nil
}

// onlySetter returns the call of set_fact that always gives a variable its value before a task of the
// same file, or nil.
func (u *unit) onlySetter(reader *project.Task, name string) *project.Task {
	tasks, _ := u.load(u.relative(reader.Place.File)) // a playbook is not a list of tasks
	i := slices.IndexFunc(tasks, func(t *project.Task) bool {
		_, sets := argumentsOf(t).Get(name)
		return sets && t.Module == "set_fact" && t.When == nil && t.Loop == nil && t.Place.Line < reader.Place.Line
	})
	if keys := u.inTasks(mappingKey()); i < 0 || slices.Contains(keys[slices.Index(keys, name)+1:], name) {
		return nil
	}
	return tasks[i]
}

var mappingKey = lazyregexp.New(`(\w+)(?:: |=)`)

// isOutside reports whether a directory is one of the project's, and not the role's.
func isOutside(dir string) bool {
	return strings.HasPrefix(compact(dir), "{{playbook_dir}}") || strings.HasPrefix(compact(dir), "{{inventory_dir}}")
}

// firstFound reads the terms of the lookup first_found.
func firstFound(n value.Node) (terms []value.Node, dirs []string, optional bool) {
	if len(n.Items) == 1 && n.Items[0].Kind == value.Mapping {
		n = n.Items[0]
	}
	if n.Kind != value.Mapping {
		return itemsOf(n), []string{""}, false
	}
	files, _ := n.Get("files")
	paths, _ := n.Get("paths")
	skip, _ := n.Get("skip")
	for _, p := range itemsOf(paths) {
		dirs = append(dirs, p.Text)
	}
	if dirs == nil {
		dirs = []string{""}
	}
	optional, _ = value.ParseBool(skip.Text)
	return itemsOf(files), dirs, optional
}
