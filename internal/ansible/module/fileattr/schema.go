package fileattr

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Params adds the common parameters to a module's own.
func Params(own []module.Param) []module.Param {
	return append(own, []module.Param{
		{Name: "mode", Type: module.Raw},
		{Name: "owner"},
		{Name: "group"},
		{Name: "attributes", Aliases: []string{"attr"}},
		{Name: "seuser"},
		{Name: "serole"},
		{Name: "setype"},
		{Name: "selevel"},
		{Name: "unsafe_writes", Type: module.Boolean, NoEffect: true}, // a file that is a mount point is always written in place
	}...)
}
