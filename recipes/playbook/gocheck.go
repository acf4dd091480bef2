package playbook

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// rehearse returns the Go roles that the program lacks, or else the errors that they are certain to have.
func (f *preflight) rehearse(p *recipes.Play, startAt string) (err error) {
	if !f.run.UsesGo() {
		return nil
	}
	for _, tree := range f.plays {
		err = errors.Join(err, f.run.MissingGoRoles(tree))
	}
	if err != nil || startAt != "" || program.BuildOf(p.Context()).Listing {
		return err
	}
	var rehearsal interp.Rehearsal
	for i, play := range f.running {
		var hosts []string
		for _, h := range f.hosts[f.plays[i]] {
			hosts = append(hosts, h.Name)
		}
		rehearsal.Play(play, hosts)
	}
	return rehearsal.Err()
}

// goTasks implements [walk.Walker.Go].
func (f *preflight) goTasks(tree *project.Play, role *project.Role, handlers bool) []*project.Task {
	if i := slices.Index(f.plays, tree); i >= 0 && i < len(f.running) {
		return f.running[i].GoTasks(role, handlers)
	}
	return nil
}
