package interp

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
)

var _ module.Router = (*host)(nil)

func (h *host) Route() (r module.Route, err error) {
	c := h.call
	if c.run.vars.Confined() {
		return r, fmt.Errorf("%s runs a program on the control node: %w", c.task.Module, source.ErrConfined)
	}
	k := &keyword.Evaluator{View: c.view}
	r.Delegate = k.Text(c.scope.keywords.DelegateTo)
	if r.Delegate != "" {
		l, err := c.connection()
		if err != nil {
			return r, err
		}
		r.DelegateLocal = l.Host.Connection.Kind == inventory.Local
	}
	l, err := c.login(c.host, c.scope, k, vars.Scope{})
	r.Name = c.host
	r.Connection = l.Host.Connection
	r.Become = l.Become
	r.BecomeUser = l.BecomeUser
	r.Sudo = l.BecomeMethod == "" || l.BecomeMethod == "sudo"
	return r, err
}

func (h *host) Reroute(own, become bool) {
	c := h.call
	c.target = nil
	c.asLoginUser = !become
	if own {
		sc := *c.scope
		sc.delegate = ""
		sc.keywords.DelegateTo = nil
		c.scope = &sc
	}
}

func (h *host) Expose(local bool, altered []effects.Resource) {
	c := h.call
	if !c.planned {
		return
	}
	own := *c
	(&host{call: &own}).Reroute(true, true)
	predict(&own).task(program.Declaration{Alters: altered}, local, true)
	if local {
		c.others.setPending(c.walker, &c.run.localPending)
	}
}
