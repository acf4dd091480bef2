package mask

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secrets is a set of secret values.
type secrets map[string]bool

func (s secrets) stages(stages []*recipes.Stage) {
	for _, stage := range stages {
		for _, h := range stage.Hosts {
			s.host(h.Host)
			for _, w := range h.Work {
				s.work(w.Task)
			}
			s.rolling(h.Rolling)
			for _, hd := range h.Handlers {
				s.work(hd.Action)
				s.rolling(hd.Rolling)
			}
		}
	}
}

func (s secrets) host(h inventory.Host) {
	s[string(h.Connection.Password)] = true
	s[string(h.Connection.PrivateKey)] = true
	s[string(h.Connection.Passphrase)] = true
	s[string(h.Connection.Become.Password)] = true
}

func (s secrets) rolling(r *recipes.Rolling) {
	if r == nil {
		return
	}
	for _, t := range slices.Concat(r.Before, r.After, r.Gate) {
		s.work(t)
	}
}

// work adds the secrets of a task or an action, and of the hosts that it uses.
func (s secrets) work(work any) {
	switch w := work.(type) {
	case recipes.Delegated:
		s.host(w.Host)
	case recipes.Late:
		for _, h := range w.From {
			s.host(h)
		}
		s.work(w.Unless)
	}
	if w, ok := work.(tasks.Secretive); ok {
		s.values(w.Secrets())
	}
}

func (s secrets) values(values []sh.Secret) {
	for _, v := range values {
		s[v.Reveal()] = true
	}
}

func (s secrets) matcher() *matcher {
	var all []string
	for secret := range s {
		all = append(all, forms(secret)...)
	}
	return newMatcher(all)
}
