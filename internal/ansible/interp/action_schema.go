package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

func actions() []action {
	named := func(name string, params ...module.Param) module.Module {
		return module.Module{Names: []string{name}, Params: params}
	}
	exclusive := func(m module.Module, names ...string) module.Module {
		m.Rules = []module.Rule{module.Exclusive(names...)}
		return m
	}
	reading := func(m module.Module, dir string, params ...string) module.Module {
		m.Sources = module.Sources{Dir: dir, Params: params}
		return m
	}
	type param = module.Param
	return []action{
		{run: setFact, pure: true, defines: true, Module: named("set_fact",
			param{Name: "cacheable", Type: module.Boolean, Default: false},
			param{Name: module.Any},
		)},
		{run: setStats, Module: named("set_stats",
			param{Name: "data", Type: module.Mapping, Required: true},
			param{Name: "per_host", Type: module.Boolean, Default: false, Lenient: true},
			param{Name: "aggregate", Type: module.Boolean, Default: true, Lenient: true},
		)},
		{run: debug, pure: true, showsResult: true, raw: []string{"var"}, Module: exclusive(named("debug",
			param{Name: "msg", Type: module.Raw, Default: "Hello world!"},
			param{Name: "var", Type: module.Raw},
			param{Name: "verbosity", Type: module.Integer, Default: 0},
		), "msg", "var")},
		{run: assert, pure: true, showsResult: true, raw: []string{"that"}, Module: named("assert",
			param{Name: "that", Type: module.Raw, Required: true},
			param{Name: "fail_msg", Aliases: []string{"msg"}, Type: module.Raw},
			param{Name: "success_msg", Type: module.Raw},
			param{Name: "quiet", Type: module.Boolean, Default: false},
		)},
		{run: fail, Module: named("fail", param{Name: "msg"})},
		{run: pause, once: true, Module: exclusive(named("pause",
			param{Name: "seconds", Type: module.Integer, Lenient: true},
			param{Name: "minutes", Type: module.Integer, Lenient: true},
			param{Name: "prompt"},
			param{Name: "echo", Type: module.Boolean, Default: true},
		), "seconds", "minutes")},
		{run: meta, Module: metaModule()},
		{run: addHost, addsHosts: true, once: true, Module: named("add_host",
			param{Name: "name", Aliases: []string{"host", "hostname"}, Required: true},
			param{Name: "groups", Aliases: []string{"group", "groupname"}, Type: module.List},
			param{Name: module.Any},
		)},
		{run: groupBy, addsHosts: true, Module: named("group_by",
			param{Name: "key", Required: true},
			param{Name: "parents", Type: module.List},
		)},
		{run: includeTasks, includes: true, Module: reading(named("include_tasks",
			param{Name: "file", Aliases: []string{module.FreeForm}, Required: true},
		), "tasks", "file", module.FreeForm)},
		{run: includeRole, includes: true, Module: named("include_role", append(RoleParams(), param{Name: "public", Type: module.Boolean},
			param{Name: "rescuable", Type: module.Boolean, Default: true})...)},
		{run: includeVars, defines: true, Module: reading(named("include_vars",
			param{Name: "file", Aliases: []string{module.FreeForm}},
			param{Name: "dir"},
			param{Name: "name"},
			param{Name: "depth", Type: module.Integer, Default: 0, Lenient: true},
			param{Name: "files_matching"},
			param{Name: "ignore_files", Type: module.Raw},
			param{Name: "extensions", Type: module.Raw},
			param{Name: "ignore_unknown_extensions", Type: module.Boolean, Default: false, Lenient: true},
			param{Name: "hash_behaviour", Choices: []string{"replace", "merge"}},
		), "vars", "file", "dir", module.FreeForm)},
		{run: validateArguments, Module: named("validate_argument_spec",
			param{Name: "argument_spec", Type: module.Mapping, Required: true},
			param{Name: "provided_arguments", Type: module.Mapping},
			param{Name: "validate_args_context", Type: module.Raw},
		)},
	}
}

func metaModule() module.Module {
	known := []string{
		"flush_handlers", "end_play", "end_batch", "end_host", "end_role", "clear_facts", "clear_host_errors",
		"refresh_inventory", "reset_connection", "noop",
	}
	check := func(a *module.Args) error {
		if what := strings.TrimSpace(a.String(module.FreeForm)); !slices.Contains(known, what) {
			return invalidError{fmt.Errorf("meta has no action %q%s", what, spelling.Suggestion(spelling.Nearest(what, known)))}
		}
		return nil
	}
	return module.Module{
		Names: []string{"meta"}, Params: []module.Param{{Name: module.FreeForm}},
		Rules: []module.Rule{{Text: "The actions are " + strings.Join(known, ", ") + ".", Params: []string{module.FreeForm}, Check: check}},
	}
}

// RoleParams returns the parameters that include_role and import_role share.
func RoleParams() []module.Param {
	return []module.Param{
		{Name: "name", Aliases: []string{"role"}, Required: true},
		{Name: "tasks_from"},
		{Name: "vars_from"},
		{Name: "defaults_from"},
		{Name: "handlers_from"},
		{Name: "allow_duplicates", Type: module.Boolean, Default: true},
		{Name: "rolespec_validate", Type: module.Boolean, Default: true},
	}
}
