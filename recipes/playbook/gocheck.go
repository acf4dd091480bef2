package playbook

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lint"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// rehearse returns the Go roles that the program lacks, or else the errors that they are bound to have.
func (f *preflight) rehearse(p *recipes.Play, startAt string) (err error) {
	if !f.run.UsesGo() {
		return nil
	}
	for _, play := range f.running {
		err = errors.Join(err, play.MissingGoRoles())
	}
	if err != nil || startAt != "" || program.Listing(p.Context()) {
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

// withGoTasks lists what the Go roles of a play have for its first host.
func (f *preflight) withGoTasks(o lint.Outline, tree *project.Play, play *interp.Play) lint.Outline {
	var host string
	if hosts := f.hosts[tree]; len(hosts) > 0 {
		host = hosts[0].Name
	}
	var entries []lint.Entry
	var add func(lint.Entry, []*project.Task)
	add = func(outer lint.Entry, list []*project.Task) {
		for _, t := range list {
			e := lint.Entry{Name: outer.Go.Name + " : " + cmp.Or(t.Name, t.Action), Tags: slices.Clone(outer.Tags), Handler: outer.Handler, Go: outer.Go}
			for _, tag := range t.Tags {
				e.Tags = append(e.Tags, tag.Text)
			}
			e.Tags = slices.Compact(slices.Sorted(slices.Values(e.Tags)))
			o.Tags = slices.Compact(slices.Sorted(slices.Values(append(o.Tags, e.Tags...))))
			if b := t.Block; b != nil {
				add(e, slices.Concat(b.Tasks, b.Rescue, b.Always))
			} else if (e.Handler || f.walker.Selects(e.Tags)) && !slices.ContainsFunc(entries, func(other lint.Entry) bool { return e.Handler && other.Handler && other.Name == e.Name }) {
				entries = append(entries, e)
			}
		}
	}
	for _, e := range o.Tasks {
		if e.Go == nil {
			entries = append(entries, e)
		} else if list, handlers := play.GoTasks(e.Go, host); e.Handler {
			add(e, handlers)
		} else {
			add(e, list)
		}
	}
	o.Tasks = entries
	return o
}
