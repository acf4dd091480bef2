package filecall

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
)

// FallingBack returns the modules such that they honor a [module.Param.Fallback]: a call that
// cannot replace its file is left to Ansible's module.
func FallingBack(modules []module.Module) []module.Module {
	for i, m := range modules {
		for _, p := range m.Params {
			if p.Fallback {
				modules[i].Run = fallingBack(m, p.Name)
			}
		}
	}
	return modules
}

func fallingBack(m module.Module, param string) func(*module.Call) (module.Result, error) {
	return func(c *module.Call) (module.Result, error) {
		result, err := m.Run(c)
		switch {
		case !c.Bool(param, false):
		case err != nil && atomicwrite.CannotReplace(err.Error()):
			return nil, module.Unsupportedf("%v; hrun does not implement %s=true", err, param)
		default:
			c.Warn(warning.IgnoredSetting.Labelf("the argument %s of %s has no effect in hrun; a file that cannot be replaced needs ansible-core", param, m.Names[0]))
		}
		return result, err
	}
}
