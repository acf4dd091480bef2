// Package rollback puts haproxy's previous files back on all nodes if one of them
// cannot reload with the new ones.
//
// Before its first change, a node keeps hard links to its files. A node whose reload
// fails restores them and records the refusal, but does not fail yet, because a failed
// host cannot be asked. Then every node that has changed asks the others, and restores
// or drops its links. Both steps are handlers, so the next run finishes them. Only
// then does the refusal fail the run. The links stay if a node has not taken part.
package rollback

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const settling = "drop haproxy's rollback copy"

// Guard protects the files of a proxy that runs on several nodes.
type Guard struct {
	Proxy  haproxy.Proxy
	Nodes  []inventory.Host
	Revive sh.Script // starts haproxy again if the refused files have ended it
}

// Around returns the proxy's role with the rollback. A play that uses it must also
// call [Guard.Stage].
func (g Guard) Around(proxy recipes.Role) recipes.Role {
	s := g.store()
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if err := proxy.On(h); err != nil {
			return err
		}
		i := slices.IndexFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Name == haproxy.Reload })
		if i < 0 {
			return fmt.Errorf("the role has no handler %q", haproxy.Reload)
		}
		reload := h.Handlers[i]
		settle := h.Handler(settling, drop{s})
		for i, w := range h.Work {
			if slices.Contains(w.Notify, reload) && w.Task.String() != loaded.ProxyTask {
				h.Work[i].Task, h.Work[i].Notify = keeping{w.Task, s}, append(slices.Clone(w.Notify), settle)
			}
		}
		plain := *reload
		reload.Action = recording{plain.Action, s}
		settle.Rolling = &recipes.Rolling{
			Name: "haproxy's files", Serial: recipes.Batches{recipes.Percent(100)}, MaxFail: recipes.Percent(100),
			Rank:   "if " + s.kept() + "; then echo 0; else echo free; fi",
			Before: []tasks.Task{g.decision(s, &plain)},
			After:  []tasks.Task{postponing{s}},
		}
		return nil
	})
}

// Stage adds the stage that ends the run if a node has refused the files.
func (g Guard) Stage(p *recipes.Play) {
	task := accepted{g.store()}
	s := p.Stage("proxy", g.Nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(task)
		return nil
	}))
	s.MaxFail = recipes.Hosts(0)
}

// decision restores this node's files if any node has refused the new ones.
func (g Guard) decision(s store, reload *recipes.Handler) recipes.Deferred {
	return recipes.Deferred{Name: restoring{}.String(), From: g.Nodes, Source: s.refusal(), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		r := restoring{Store: s, Reload: reload, Revive: g.Revive}
		for _, a := range answers {
			switch sum, _, _ := strings.Cut(strings.TrimSpace(a.Printed), "\n"); {
			case a.Err != nil && !a.Unasked:
				return recipes.Resolved{}, a.Err
			case sum != "":
				r.RefusedBy, r.Good = append(r.RefusedBy, a.Host), sum
			case a.Excluded:
				r.Hold = cmp.Or(r.Hold, excluded)
			case a.Unasked:
				r.Hold = failed
			}
		}
		return recipes.Resolved{Task: r}, nil
	}}
}

func (g Guard) store() store {
	text, _ := g.Proxy.Text() // the proxy's role reports the error
	bodies := map[string]string{config: text}
	for name, c := range g.Proxy.Certificates {
		bodies["certificates/"+name+".pem"] = c.Chain.Reveal() + c.Key.Reveal()
	}
	for name, body := range g.Proxy.Files {
		bodies["files/"+name] = body
	}
	s := store{Dir: "/etc/haproxy", Wanted: fmt.Sprintf("%x", sha256.Sum256([]byte(stable.Quote(bodies))))}
	for name := range bodies {
		s.Files = append(s.Files, name)
	}
	slices.Sort(s.Files)
	return s
}
