package recipes

import "github.com/hrun-dev/hrun/internal/identity"

// A result is named after the position that its step had when it ran. A later build may have the
// step elsewhere, so it gives each step that it recognizes its old name.

// recognition is how a step relates to those that have run.
type recognition struct {
	position string // its name unless it has run
	compared bool
	matched  bool
	followed bool // by [Host.After] in a later stage
	used     bool // the recipe has asked for its result
	mistaken bool // and has got that of another step, as the rest of the build has shown
}

// resultName returns the name of the result of a step in an earlier stage.
func (p *Play) resultName(s Step) string {
	if !s.options.compared && p.past.Stages > 0 {
		p.recognize(p.hostsByName()[s.host.Name])
	}
	s.options.used = true
	return s.options.name
}

func (p *Play) recognizeAll() {
	if p.past.Stages == 0 {
		return
	}
	for _, stages := range p.hostsByName() {
		p.recognize(stages)
	}
}

// hostsByName returns what each host is in each of its stages.
func (p *Play) hostsByName() map[string][]*Host {
	all := map[string][]*Host{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			all[h.Name] = append(all[h.Name], h)
		}
	}
	return all
}

// recognize names the steps that one host has in the stages so far.
func (p *Play) recognize(stages []*Host) {
	var steps []identity.Step
	var named []*options
	var ran []identity.Print
	foreign := false // it is built with the parameters of other hosts, so its tasks may differ from those that ran
	for _, h := range stages {
		own, options := h.outline()
		steps = append(steps, own...)
		named = append(named, options...)
		ran = p.past.Prints[h.Name]
		foreign = h.play != p
	}
	taken := map[string]bool{}
	for _, r := range ran {
		taken[r.Name] = !foreign
	}
	for i, name := range identity.Match(ran, identity.Prints(steps)) {
		o := named[i]
		o.compared = true
		o.matched = name != ""
		if !o.matched {
			name = o.position
			for taken[name] {
				name += " again"
			}
		}
		o.mistaken = o.mistaken || o.used && name != o.name
		o.name = name
	}
}
