package verify

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
)

// described adds the stages of hapx itself. Stages that normally run once run on
// every node, because each has its own view of the configuration, and the chosen
// one might be outside the cluster.
func (r Recipe) described(p *recipes.Play) error {
	from := len(p.Stages)
	if err := r.Recipe.Build(p); err != nil {
		return err
	}
	kept := p.Stages[:from]
	for _, s := range p.Stages[from:] {
		s.Once = false
		for _, h := range s.Hosts {
			h.Work = slices.DeleteFunc(h.Work, aboutHealth)
		}
		if slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool { return len(h.Work)+len(h.Handlers) > 0 }) {
			kept = append(kept, s)
		}
	}
	p.Stages = kept
	return nil
}

// aboutHealth reports whether a task of hapx checks health rather than
// configuration. As drift, it would come with the advice to apply hapx, which does
// not repair a network; the health checks report the same with a useful remedy.
func aboutHealth(w recipes.Work) bool {
	_, serving := w.Task.(pacemaker.Serving)
	name := w.Task.String()
	checks := []string{link.UpTask, link.SomewhereTask, partition.Task, partition.HoldersTask,
		availability.Task, duplicate.Task, corosync.Participants{}.String()}
	return serving || slices.Contains(checks, name) || strings.HasPrefix(name, "wait until ")
}
