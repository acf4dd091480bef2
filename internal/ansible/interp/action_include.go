package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// maxIncludes is how deep dynamic includes may nest. Playbooks use recursion for loops.
const maxIncludes = 200

func includeTasks(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("file")
	if args.Err() != nil {
		return nil, args.Err()
	}
	file := strings.TrimSpace(args.String("file"))
	included, err := c.run.Loader.Tasks(file, c.origin())
	if err != nil {
		return nil, err
	}
	if err := c.view.Unaltered(effects.Path, included.File); err != nil {
		return nil, err
	}
	if err := admitIncluded(c.view.ControlNode(), included); err != nil {
		return nil, err
	}
	observationOf(c).include(included.File)
	return module.Result{"include": file}, c.include(included, true)
}

func includeRole(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("name")
	options := project.RoleOptions{
		TasksFrom: args.String("tasks_from"), VarsFrom: args.String("vars_from"),
		DefaultsFrom: args.String("defaults_from"), HandlersFrom: args.String("handlers_from"),
		NoDuplicates: !args.Bool("allow_duplicates", true), NoValidation: !args.Bool("rolespec_validate", true),
	}
	if args.Err() != nil {
		return nil, args.Err()
	}
	included, err := c.run.Loader.Role(args.String("name"), options, c.origin())
	if err != nil && !args.Bool("rescuable", true) {
		return nil, unmet.Mark(err)
	}
	if err != nil {
		return nil, err
	}
	for _, t := range included.Tasks {
		if t.Role != nil {
			if err := c.view.Unaltered(effects.Tree, t.Role.Dir); err != nil {
				return nil, err
			}
		}
	}
	if err := admitIncluded(c.view.ControlNode(), included); err != nil {
		return nil, err
	}
	private := c.run.options.Settings.PrivateRoleVars
	observationOf(c).include(args.String("name"))
	return nil, c.include(included, args.Bool("public", private != nil && !*private))
}

func (c *call) origin() project.Origin {
	return project.Origin{
		Play: c.tree, Role: c.scope.role(), File: c.task.Place.File,
		Vars: slices.Concat(c.scope.vars, c.scope.params), Handlers: c.scope.handler,
	}
}

// include has the tasks run after the call. They inherit from the blocks around the include,
// and from the include itself only its variables and what it says to apply.
func (c *call) include(included *project.Included, public bool) error {
	sc := c.outer.below(c.index + 1)
	if c.task.Apply != nil {
		sc = sc.enter(c.task.Apply)
	}
	sc.around = extend(sc.around, c.task)
	sc.params = extendBy(sc.params, c.task.Vars)
	sc.locals = withLocals(sc.locals, c.locals)
	sc.localMarks = c.scope.localMarks
	sc.byResult = sc.byResult || readsResults(c)
	sc.causes = causesOf(c)
	if c.task.Module == "include_tasks" && c.task.Loop != nil {
		sc.fileItem = sc.id()
	}
	sc.includes++
	if sc.includes > maxIncludes {
		return invalidError{fmt.Errorf("includes are nested deeper than the limit of %d levels", maxIncludes)}
	}
	if err := includeVarsPlugins(c, included); err != nil {
		return err
	}
	handlers := *sc
	handlers.keywords.When = nil
	c.inclusion = &inclusion{Included: included, tasks: sc, handlers: &handlers}
	c.followUp = func(w *walker) error {
		w.roles.include(included.Public, public)
		w.handlers.add(w, included.Handlers, &handlers)
		describerOf(w).passOver(included.Handlers, &handlers)
		if w.onInclude != nil {
			return w.onInclude(included.Tasks, sc)
		}
		return w.list(included.Tasks, sc, 0)
	}
	return nil
}
