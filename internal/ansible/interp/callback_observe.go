package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

func (p *Play) observed() observe.Play {
	return observe.Play{
		Number: p.number, Name: p.Name, Tree: p.tree, Tags: p.listedTags, Patterns: p.listedPatterns, GoTasks: p.GoTasks,
		Define: p.definition, Surroundings: p.run.surroundings, Free: p.free,
	}
}

func (p *Play) listedPatterns() (patterns []string) {
	written := p.tree.Hosts
	if written == nil {
		return nil
	}
	k := keyword.Evaluator{View: p.view()}
	for _, n := range append([]value.Node{*written}, written.Items...) {
		switch evaluated, err := k.View.Value(n); {
		case n.Kind == value.List:
		case err != nil:
			patterns = append(patterns, n.Text)
		default:
			items, isList := jinja.List(evaluated)
			if !isList {
				items = []any{evaluated}
			}
			for _, item := range items {
				patterns = append(patterns, k.Print(item))
			}
		}
	}
	return patterns
}

func (p *Play) listedTags(tag value.Node) []string {
	tags := []value.Node{tag}
	written, known := project.TagNames(tags, nil)
	if known {
		return written
	}
	k := keyword.Evaluator{View: p.view()}
	evaluated := k.Tags(tags)
	if k.Err != nil { // it may need a host
		return written
	}
	return evaluated
}

func (r *Run) observeLoad() {
	if o := observe.From(r.options.Context); o != nil {
		o.Load()
	}
}

func (p *Play) observeRead() {
	if o := observe.From(p.run.options.Context); o != nil {
		o.Read(p.observed())
	}
}

// hostsAtStart returns the hosts when the play starts.
func (p *Play) hostsAtStart() ([]inventory.Host, error) {
	hosts, err := p.Hosts()
	if o := observe.From(p.run.options.Context); o != nil && err == nil {
		selected := program.BuildOf(p.run.options.Context).Selects
		o.Play(p.observed(), slices.ContainsFunc(hosts, func(h inventory.Host) bool { return selected(h.Name) }))
	}
	return hosts, err
}

// observeBatch is called before a new batch is added.
func (p *Play) observeBatch() {
	if o := observe.From(p.run.options.Context); o != nil && len(p.batches) > 0 && p.tree.Hosts != nil {
		o.Play(p.observed(), true)
	}
}
