package interp

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Implement gives a module of the play's run another implementation. Its parameters and traits stay.
func (p *Play) Implement(name string, run func(*module.Call) (module.Result, error)) {
	m := p.run.modules[name]
	m.Run = run
	p.run.modules[name] = m
}
