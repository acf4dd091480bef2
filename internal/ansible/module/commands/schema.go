package commands

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{commandModule(), shellModule(), rawModule(), scriptModule(), asyncStatusModule()}
}

func commandModule() module.Module {
	return module.Module{
		Names: []string{"command"}, Run: command, Command: true, Chains: true,
		Params: lineParams([]module.Param{
			{Name: "expand_argument_vars", Type: module.Boolean, Default: true},
		}),
		Rules: []module.Rule{module.Exclusive(module.FreeForm, "cmd", "argv")},
	}
}

func shellModule() module.Module {
	return module.Module{
		Names: []string{"shell"}, Run: shell, Command: true, Chains: true,
		Params: lineParams([]module.Param{
			{Name: "expand_argument_vars", Type: module.Boolean},
		}),
		Rules: []module.Rule{module.Exclusive(module.FreeForm, "cmd", "argv")},
	}
}

func rawModule() module.Module {
	return module.Module{
		Names: []string{"raw"}, Run: raw, Command: true, Chains: true,
		Params: []module.Param{
			{Name: module.FreeForm, Required: true},
			{Name: "executable"},
			{Name: module.Any, NoEffect: true},
		},
	}
}

func scriptModule() module.Module {
	return module.Module{
		Names: []string{"script"}, Run: script, Command: true,
		Sources: module.Sources{Dir: "files", Params: []string{"cmd", module.FreeForm}},
		Params: []module.Param{
			{Name: module.FreeForm},
			{Name: "cmd"},
			{Name: "chdir", Type: module.Path},
			{Name: "creates"},
			{Name: "removes"},
			{Name: "executable"},
			{Name: "decrypt", Type: module.Boolean, Default: true},
		},
	}
}

func asyncStatusModule() module.Module {
	return module.Module{
		Names: []string{"async_status"}, Run: asyncStatus,
		Asks: true,
		Params: []module.Param{
			{Name: "jid", Required: true},
			{Name: "mode", Default: "status", Choices: []string{"status", "cleanup"}},
		},
	}
}

// lineParams adds the parameters that command and shell share to a module's own.
func lineParams(own []module.Param) []module.Param {
	return append(own, []module.Param{
		{Name: module.FreeForm},
		{Name: module.Background},
		{Name: "cmd"},
		{Name: "argv", Type: module.List},
		{Name: "chdir", Type: module.Path},
		{Name: "creates", Type: module.Path},
		{Name: "removes", Type: module.Path},
		{Name: "executable"},
		{Name: "stdin"},
		{Name: "stdin_add_newline", Type: module.Boolean, Default: true},
		{Name: "strip_empty_ends", Type: module.Boolean, Default: true},
		{Name: "warn", Type: module.Raw},
	}...)
}
