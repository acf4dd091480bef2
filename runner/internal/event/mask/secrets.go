package mask

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// AddStages masks the secrets of all hosts and tasks of the stages from now on.
func (m *Mask) AddStages(stages []*recipes.Stage) {
	for _, stage := range stages {
		for _, h := range stage.Hosts {
			m.AddHost(h.Host)
			for _, w := range h.Work {
				m.work(w.Task)
			}
			m.rolling(h.Rolling)
			for _, hd := range h.Handlers {
				m.work(hd.Action)
				m.rolling(hd.Rolling)
			}
		}
	}
}

// AddHost masks the host's credentials from now on.
func (m *Mask) AddHost(h inventory.Host) {
	c := h.Connection
	m.Set.Add(string(c.Password), string(c.PrivateKey), string(c.Passphrase), string(c.Become.Password), string(c.Container.Token))
}

// AddTask masks the task's secrets from now on.
func (m *Mask) AddTask(t tasks.Task) { m.work(t) }

func (m *Mask) rolling(r *recipes.Rolling) {
	if r == nil {
		return
	}
	for _, t := range slices.Concat(r.Before, r.After, r.Gate) {
		m.work(t)
	}
}

// work adds the secrets of a task or an action, and of the hosts that it uses.
func (m *Mask) work(work any) {
	switch w := work.(type) {
	case recipes.Delegated:
		m.AddHost(w.Host)
	case recipes.Deferred:
		for _, h := range w.From {
			m.AddHost(h)
		}
		m.work(w.Unless)
	}
	if w, ok := work.(tasks.Secretive); ok {
		m.Add(w.Secrets()...)
	}
}
