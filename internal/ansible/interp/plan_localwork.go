package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
)

// A module that runs on the control node reads the project as it would read a host. This file tells a
// saved plan which files its arguments name.

// admitLocalWork precedes a call. Local says whether its host is the control node.
func admitLocalWork(c *call, action string, given *jinja.Dict, local bool) error {
	from := c.view.ControlNode()
	if !from.IsForPlan() {
		return nil
	}
	return from.AdmitWork(localWork(c, action, given, local))
}

// noteLocalWork is for a call that waits, whose arguments may have wildcards.
func (p prediction) noteLocalWork(action string, given *jinja.Dict) {
	log := p.call.run.reader.Log
	if log == nil {
		return
	}
	l, err := p.quiet.connection()
	log.NoteWork(localWork(p.call, action, given, err == nil && l.Host.Connection.Kind == inventory.Local))
}

func localWork(c *call, action string, given *jinja.Dict, local bool) *controlnode.Work {
	w := controlnode.NewWork(paths.Abs(c.tree.Dir))
	name := project.ShortName(action)
	m, native := c.run.modules[name]
	named := func(params ...string) (all []string) {
		for _, param := range params {
			all = append(all, textsAt(given, param)...)
		}
		return all
	}
	if !local {
		if name == "fetch" || textAt(given, "mode") == "pull" {
			w.Writes(named("dest")...)
		}
		return w
	}
	w.Chdir(textAt(given, "chdir"))
	switch {
	case m.Command || name == "raw":
		w.Script(commandLine(given))
	case name == "archive" || strings.HasSuffix(name, ".archive"):
		w.Reads(named("path")...)
	case !native:
		w.Builds()
		if textAt(given, "chdir") != "" { // it runs a program there, as the module make does
			w.Runs(name)
		}
		for param := range given.All {
			if mayNameFile(fmt.Sprint(param)) {
				w.Mentions(named(fmt.Sprint(param))...)
			}
		}
	case slices.Contains([]string{"blockinfile", "ini_file", "lineinfile", "replace"}, m.Names[0]), textAt(given, "state") == "touch":
		w.Edits(named("path", "dest", "destfile", "name")...)
		return w
	case name == "file" && textAt(given, "state") == "absent":
		w.Writes(named("path", "name")...)
	case name == "file":
		return w
	case name == "slurp", name == "fetch", name == "assemble", hasRemoteSource(given):
		w.Reads(named("src", "path")...)
	case strings.HasPrefix(textAt(given, "url"), "file://"):
		w.Reads(strings.TrimPrefix(textAt(given, "url"), "file://"))
	}
	w.Writes(named("dest")...)
	return w
}

func hasRemoteSource(given *jinja.Dict) bool {
	v, _ := given.Lookup("remote_src")
	remote, _ := module.Bool(v)
	return remote
}

// mayNameFile reports whether modules often have such a parameter for a file that they read.
func mayNameFile(param string) bool {
	return slices.ContainsFunc(strings.Split(param, "_"), func(word string) bool {
		return slices.Contains([]string{"build", "chart", "dir", "file", "files", "path", "paths", "source", "src", "template"}, word)
	})
}

// textsAt returns the texts in an argument, which may be a list or a mapping.
func textsAt(given *jinja.Dict, param string) (all []string) {
	v, _ := given.Lookup(param)
	items, isList := jinja.List(v)
	if d, isMapping := v.(*jinja.Dict); isMapping {
		items = d.Values()
	} else if !isList && v != nil {
		items = []any{v}
	}
	for _, item := range items {
		text, _ := jinja.String(item) // what cannot be printed names nothing
		all = append(all, text)
	}
	return all
}
