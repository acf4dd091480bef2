package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/latework"
	"github.com/hrun-dev/hrun/internal/program/shipfact"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Leftovers makes a check list leftovers, and an apply store what it describes.
type Leftovers struct {
	Inventory *inventory.Inventory
	Partial   bool    // the run may leave out any task, so it only adds to its claims
	Review    *Review // nil unless the run prunes
}

// book returns an empty book for the run, or nil.
func (e Engine) book() *prune.Book {
	if e.Leftovers == nil {
		return nil
	}
	o := e.HostRecord
	scopeOf := func(sources []string) []string { return prune.Scope(o.Root, sources, e.Leftovers.roster().Sources()) }
	sources := o.Sources
	if sources == nil {
		sources = o.Run.Sources
	}
	book := prune.NewBook(o.Checkout, scopeOf(sources)...)
	for _, former := range o.FormerSources {
		book.AddFormerScope(scopeOf(former))
	}
	return book
}

func (l *Leftovers) roster() roster.Roster[inventory.Host] {
	return roster.Unwrap(l.Inventory.Roster(inventory.Host{}))
}

// variant returns the key of a host's extra variables, without secrets and without the settings of
// connections and of hrun.
func variant(r roster.Roster[inventory.Host], host string, facts prune.Key) prune.Key {
	parts := []string{facts.String()}
	h, _ := r.Host(host)
	for _, name := range h.Vars.Names() {
		if !strings.HasPrefix(name, "ansible_") && !strings.HasPrefix(name, "hrun_") {
			parts = append(parts, extraParts(name, r.Written(h, name))...)
		}
	}
	return prune.KeyOf(parts...)
}

// extraParts returns what -e has set of a variable.
func extraParts(name string, n value.Node) (parts []string) {
	if n.Place.Extra {
		return []string{name, n.YAML(name)}
	}
	for _, e := range n.Pairs {
		parts = append(parts, extraParts(name+"."+e.Key, e.Value)...)
	}
	return parts
}

// decidingFacts returns those that may decide which tasks a play has. Ansible's facts include the time, but if
// only calls of template have got them, they decide no more than the content of a file.
func decidingFacts(facts recipes.Facts, o *program.Outline) recipes.Facts {
	deciding := shipfact.Without(facts) // a copy
	if !o.PassesFacts.Load() || o.ReadsFacts.Load() {
		return deciding
	}
	for host, own := range deciding {
		_, has := own[program.AnsibleFacts]
		delete(own, program.AnsibleFacts)
		if has && len(own) == 0 {
			delete(deciding, host)
		}
	}
	return deciding
}

// settleLeftovers follows the last stage of a play that was built with the facts, and may still have needs.
// It returns the stages that it has added.
func (r *run) settleLeftovers(ctx context.Context, done []*recipes.Stage, facts recipes.Facts, last *recipes.Play) ([]*recipes.Stage, error) {
	l := r.engine.Leftovers
	isReadOnly := !slices.ContainsFunc(done, func(s *recipes.Stage) bool { return !s.ReadOnly() })
	if l == nil || isReadOnly || ctx.Err() != nil {
		return nil, nil
	}
	hosts := l.roster()
	outline := program.OutlineOf(last.Context())
	factsKey := prune.KeyOf(fmt.Sprint(decidingFacts(facts, outline)))
	isPartial := l.Partial || r.scheduler.Err() != nil
	if !isPartial {
		r.fleet.NoteOmitted(outline.Omitted)
	}
	r.fleet.CloseBook(l.Review != nil, func(host string, d *prune.Description) {
		d.Incomplete = d.Incomplete || isPartial
		d.LacksStages = slices.ContainsFunc(last.Needs(), func(n recipes.Need) bool { return n.All })
		d.Function = latework.Function(last.Context())
		d.Variant = variant(hosts, host, factsKey)
		d.Place = r.engine.HostRecord.Place
		d.Sources = r.engine.HostRecord.Run.Sources
	})
	if !r.engine.Check {
		r.fleet.StoreClaims(ctx)
	}
	if !r.engine.Check && l.Review == nil {
		return nil, nil
	}
	found := r.fleet.FindLeftovers(ctx, l.Review.selection())
	r.warnOfLeftovers(found)
	r.warnOfOtherOwners(found)
	if l.Review == nil || ctx.Err() != nil {
		return nil, nil
	}
	r.warnOfUnmatchedPicks(found)
	if r.engine.Check {
		l.Review.keep(found)
	}
	play, err := recipes.BuildContext(ctx, nil, l.Inventory, nil, pruning(l.Review.confirm(found)))
	if err != nil {
		return nil, err
	}
	r.stages(ctx, play.Stages, nil)
	return play.Stages, nil
}

// warnOfLeftovers names each leftover once for all its hosts, unless a task of this run removes it.
func (r *run) warnOfLeftovers(found []converge.Leftovers) {
	var texts []string
	hosts := map[string][]string{}
	for _, of := range found {
		for _, l := range of.Found {
			host := of.Account.Name
			name, text := leftoverWarning(l)
			isAccepted := r.engine.Accepted != nil && r.engine.Accepted(host, name)
			if l.Selected || isAccepted {
				continue
			}
			text = name.Label(text)
			if hosts[text] == nil {
				texts = append(texts, text)
			}
			hosts[text] = append(hosts[text], host)
		}
	}
	for _, text := range texts {
		r.events.WarnOf(hosts[text][0], strings.Join(hosts[text], ", ")+": "+text)
	}
}

// warnOfOtherOwners says what to do about the leftovers that those still claim.
func (r *run) warnOfOtherOwners(found []converge.Leftovers) {
	for _, of := range found {
		var files []string
		for _, l := range of.Found {
			files = append(files, l.ClaimedIn...)
		}
		slices.Sort(files)
		host := of.Account.Name
		isAccepted := r.engine.Accepted != nil && r.engine.Accepted(host, warning.LeftoverKept)
		if len(files) > 0 && !isAccepted {
			r.events.WarnOf(host, warning.LeftoverKept.Labelf("%s: apply the other project, playbook, inventory or host name that claims these leftovers; "+
				"if it is gone, as after a rename, apply this one, then all others, and remove the old claims that this check still names: %s",
				host, printable.Text(strings.Join(slices.Compact(files), " or "))))
		}
	}
}

// warnOfUnmatchedPicks names the picked paths that are not leftovers on any host.
func (r *run) warnOfUnmatchedPicks(found []converge.Leftovers) {
	matched := map[string]bool{}
	for _, of := range found {
		for _, l := range of.Found {
			for _, pick := range l.Picks {
				matched[pick] = true
			}
		}
	}
	for _, pick := range r.engine.Leftovers.Review.Picks {
		if !matched[pick] {
			r.events.WarnOf("", warning.NoMatch.Labelf("--prune-path %s removes nothing, because no host has a leftover there", printable.Text(pick)))
		}
	}
}

func leftoverWarning(l prune.Leftover) (warning.Name, string) {
	text := fmt.Sprintf("no task describes the %s %s any more", l.Kind, printable.Text(l.Name))
	if l.Task != "" {
		text += `; it is from "` + printable.Text(l.Task) + `"`
	}
	if l.Pickable {
		return warning.LeftoverKept, text + "; it is not pruned: " + l.Kept + "; --prune-path removes it anyway"
	}
	if l.Kept != "" {
		return warning.LeftoverKept, text + "; it is not pruned: " + l.Kept
	}
	return warning.Leftover, text + `; "hrun apply --prune" removes it`
}
