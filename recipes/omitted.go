package recipes

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// untrimmed is the part of a host in a stage, as it was before a filter.
type untrimmed struct {
	stage    *Stage
	host     *Host
	work     []Work
	handlers []*Handler
}

// keepOmitted precedes a filter. It sets [program.Outline.Omitted].
func (p *Play) keepOmitted() {
	byHost := map[string][]untrimmed{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			byHost[h.Name] = append(byHost[h.Name], untrimmed{s, h, slices.Clone(h.Work), slices.Clone(h.Handlers)})
		}
	}
	program.OutlineOf(p.ctx).Omitted = func(host string) (all []*program.Step) {
		for _, u := range byHost[host] {
			l := lowering{stage: u.stage, host: u.host}
			all = append(all, l.steps(u.omitted(p.filter))...)
		}
		return all
	}
}

// omitted returns the work that the filter has removed, including the steps around rolling updates.
func (u untrimmed) omitted(f Filter) []Work {
	work := u.work
	var updates []*Rolling
	if slices.Contains(u.stage.Hosts, u.host) {
		work = slices.DeleteFunc(slices.Clone(work), f.selector(work, u.stage.Tags))
	} else {
		work = slices.DeleteFunc(slices.Clone(work), func(w Work) bool { return !isTask(w) })
		updates = append(updates, u.host.Rolling)
		if u.host.frame != nil { // that flow stands for the handlers in YAML
			work = append(work, Work{Task: u.host.frame.Open()})
		}
	}
	for _, hd := range u.handlers {
		if !slices.Contains(u.host.Handlers, hd) {
			updates = append(updates, hd.Rolling)
		}
	}
	for _, r := range updates {
		if r != nil {
			work = append(work, works(slices.Concat(r.Before, r.After, r.Gate))...)
		}
	}
	return work
}
