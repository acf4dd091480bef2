package engine

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Gather gathers facts without taking locks, and reports no summary. It calls each,
// which may be nil, with every host's facts as they arrive.
func (e Engine) Gather(ctx context.Context, needs []recipes.Need, each func(host string, facts recipes.Facts)) (recipes.Facts, error) {
	e.onlyQueries = true
	r := e.start(ctx)
	defer r.close()
	var hosts []inventory.Host
	for _, n := range needs {
		hosts = append(hosts, n.Host)
	}
	facts := recipes.Facts{}
	if err := r.follow(nil, hosts); err != nil {
		return facts, err
	}
	r.gather(ctx, r.selected(needs), facts, true, each)
	return facts, errors.Join(r.failures(ctx, nil), r.results.Err(&r.events.Mask), r.events.Err())
}

// gather adds the answers of the hosts to facts. See [converge.Host.Gather] for independent.
func (r *run) gather(ctx context.Context, needs []recipes.Need, facts recipes.Facts, independent bool, each func(string, recipes.Facts)) {
	var answers converge.Results[map[string]string]
	hosts, of := r.byHost(needs)
	names := make([]string, len(hosts))
	for i, h := range hosts {
		names[i] = h.Name
	}
	r.fleet.Announce(names)
	r.fleet.Each(converge.Forks, hosts, func(h *converge.Host) {
		gathered := h.Gather(ctx, of[h], independent)
		answers.Set(h, maps.Clone(gathered[h.Name]))
		if each != nil {
			r.results.Call(func() { each(h.Name, gathered) })
		}
	})
	for _, h := range hosts {
		for name, output := range answers.Of(h) {
			facts.Add(h.Name, name, output)
		}
		for _, n := range of[h] {
			if output, known := answers.Of(h)[n.Name]; known {
				h.RecallFact(n, output)
			}
		}
	}
}

// byHost groups the needs, and adds their hosts to the run.
func (r *run) byHost(needs []recipes.Need) (hosts []*converge.Host, of map[*converge.Host][]recipes.Need) {
	of = map[*converge.Host][]recipes.Need{}
	for _, n := range needs {
		h := r.fleet.Host(n.Host)
		if of[h] == nil {
			hosts = append(hosts, h)
			r.events.Mask.AddHost(n.Host)
		}
		of[h] = append(of[h], n)
	}
	return hosts, of
}

// settle calls work for each of the needs, on the worker of its host.
func (r *run) settle(needs []recipes.Need, work func(*converge.Host, recipes.Need)) {
	hosts, of := r.byHost(needs)
	r.fleet.InOrder(hosts, func(h *converge.Host) {
		for _, n := range of[h] {
			work(h, n)
		}
	}, nil)
}

// selected returns the needs of hosts within the run's limit, and those of the whole play.
func (r *run) selected(needs []recipes.Need) []recipes.Need {
	return slices.DeleteFunc(slices.Clone(needs), func(n recipes.Need) bool { return !n.All && !r.fleet.Selected(n.Host.Name) })
}
