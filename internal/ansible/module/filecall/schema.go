package filecall

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Params adds the common parameters to those of a module that replaces files. A file that is a mount
// point is written in place even without unsafe_writes.
func Params(own []module.Param) []module.Param {
	return append(own, common(module.Param{Name: "unsafe_writes", Type: module.Boolean, Default: false, Fallback: true})...)
}

// PathParams is like [Params] for a module that writes no content.
func PathParams(own []module.Param) []module.Param {
	return append(own, common(module.Param{Name: "unsafe_writes", Type: module.Boolean, NoEffect: true})...)
}

func common(unsafeWrites module.Param) []module.Param {
	return []module.Param{
		{Name: "mode", Type: module.Raw},
		{Name: "owner"},
		{Name: "group"},
		{Name: "attributes", Aliases: []string{"attr"}},
		{Name: "seuser"},
		{Name: "serole"},
		{Name: "setype"},
		{Name: "selevel"},
		unsafeWrites,
	}
}
