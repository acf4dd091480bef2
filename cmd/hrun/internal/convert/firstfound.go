package convert

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// firstFoundCall is for text that [compact] returns.
var firstFoundCall = lazyregexp.New(`^\{\{(lookup|query|q)\('first_found',(\w+)((?:,errors='ignore'|,wantlist=[Tt]rue)*)\)\}\}$`)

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
	var options *value.Node
	m := firstFoundCall().FindStringSubmatch(compact(call.Text))
	if m != nil && wantsList == (m[1] != "lookup" || strings.Contains(m[3], "wantlist")) {
		if l, isLocal := c.local(m[2]); isLocal {
			options = l.node
		} else if v := u.find(m[2]); v != nil && v.fixed {
			options = v.written
		}
	}
	switch {
	case options == nil && ch.looped:
		return nil, nil, false, errNoChoice
	case options == nil:
		return []value.Node{target}, []string{""}, false, nil
	}
	terms, dirs, skips := firstFound(*options)
	ch.optional = ch.looped && (skips || strings.Contains(m[3], "ignore"))
	return terms, dirs, true, nil
}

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
