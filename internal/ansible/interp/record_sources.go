package interp

import (
	"cmp"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// needSources keeps the other files that a call would name if it were made: the target of a link, the source of a
// copy, and those of a command.
func (d describer) needSources(t *project.Task, sc *scope, locals *jinja.Dict) {
	text := func(n value.Node) string { return partialText(inertVariables(d.walker, sc, locals), n) }
	argument := func(key string) string { return text(argumentOf(t, key)) }
	if slices.Contains([]string{"command", "shell", "raw"}, t.Module) {
		script := cmp.Or(argument(project.FreeForm), argument("cmd"))
		for _, word := range argumentOf(t, "argv").Items {
			script += " " + sh.Quote(text(word))
		}
		for _, r := range footprint.In(argument("chdir"), script).Reads {
			d.to.Need(r)
		}
		return
	}
	source := cmp.Or(argument("src"), argument("sysctl_file"))
	if t.Module == "file" && source != "" && !path.IsAbs(source) {
		source = path.Join(path.Dir(cmp.Or(argument("path"), argument("dest"), argument("name"))), source)
	}
	d.to.Need(effects.Resource{Kind: effects.Path, Name: source})
}

// argumentOf returns an argument as it is written, or the zero value.
func argumentOf(t *project.Task, key string) value.Node {
	for _, args := range slices.Backward(t.Args) { // a later mapping overrides an earlier one
		if n, has := args.Get(key); has {
			return n
		}
	}
	return value.Node{}
}
