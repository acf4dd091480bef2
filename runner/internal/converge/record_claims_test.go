package converge_test

import (
	"cmp"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

func managesUser(s *program.Step) { declares(effect.Manages(effect.User.Of(s.Title)))(s) }

// describe runs the stage with a new book, and returns the hosts whose description is incomplete.
func (w *world) describe() (incomplete []string) {
	w.config.Book = prune.NewBook(gitrepo.Checkout{})
	w.config.HostRecord = cmp.Or(w.config.HostRecord, recorded())
	w.start(nil)
	w.stage()
	w.fleet.CloseBook(false, func(host string, d *prune.Description) {
		if d.Incomplete {
			incomplete = append(incomplete, host)
		}
	})
	return incomplete
}

func storeClaims(w *world) {
	w.describe()
	w.fleet.StoreClaims(w.ctx)
}

func TestApplyStoresWhatItHasDescribed(t *testing.T) {
	play(t, []scenario{{
		rule:    "that costs a round trip only where there are claims, which may be a delegate",
		work:    steps{inSync("a"), inSync("ann", managesUser, delegatedTo("lb"))},
		run:     storeClaims,
		trips:   "probe a, record | lb: probe ann, record | lb: record",
		results: "a ok, ann ok",
	}, {
		rule:    "a host without a record has none",
		config:  converge.Config{HostRecord: &hostrecord.Options{}},
		work:    steps{inSync("ann", managesUser)},
		run:     storeClaims,
		trips:   "probe ann",
		results: "ann ok",
	}, {
		rule:    "each account gets them",
		work:    steps{inSync("ann", managesUser), playbook(inSync("b", asRoot))},
		run:     storeClaims,
		trips:   "... | record | root: record",
		results: "ann ok, b ok",
	}, {
		rule:    "a broken shell is replaced once",
		work:    steps{inSync("ann", managesUser)},
		on:      incidents{"record": {works, disconnects}},
		run:     storeClaims,
		trips:   "probe ann, record | record | record",
		results: "ann ok",
	}, {
		rule:    "a failure is only a warning",
		work:    steps{inSync("ann", managesUser)},
		on:      incidents{"record": {works, fails}},
		run:     storeClaims,
		results: "ann ok",
		warns:   "...leftovers may be missed: ...boom",
	}, {
		rule:    "a lost host is not contacted again",
		work:    steps{differs("ann", managesUser)},
		on:      incidents{"apply ann": {disconnects}},
		run:     storeClaims,
		trips:   "probe ann, record | apply ann",
		results: "ann failed, host lost",
		err:     "...connection reset",
	}, {
		rule:  "the description of a host that has failed is incomplete",
		hosts: "web1 web2",
		work:  steps{inSync("a")},
		on:    incidents{"web2: probe a": {fails}},
		run: func(w *world) {
			w.expect("incomplete", w.describe(), "[web2]")
		},
		results: "web1: a ok; web2: a failed",
		err:     "...boom",
	}, {
		rule: "so is that of a run that a flow has stopped",
		work: steps{flow(func(d program.Driver) error {
			d.Stop()
			return nil
		})},
		run: func(w *world) {
			w.expect("incomplete", w.describe(), "[web1]")
		},
	}, {
		rule: "a flow is told if the next run may not reach it",
		run: func(w *world) {
			var got []bool
			asks := flow(func(d program.Driver) error {
				_, conditional := d.(prune.Describer).Description()
				got = append(got, conditional)
				return nil
			})
			w.work = steps{asks, ifChanged("none", nil, asks), block(program.Block{Body: steps{inSync("a")}, Rescue: steps{asks}, Recovers: true})}
			w.describe()
			w.expect("conditional", got, "[false true true]")
		},
		on:      incidents{"probe a": {fails}},
		results: "a rescued",
	}})
}

// afterAnn returns a run that first creates the user ann on each host, and then does the scenario's work,
// which lacks that task. It expects the leftovers, as "MACHINE:NAME".
func afterAnn(selection prune.Selection, answer incident, want string) func(*world) {
	return func(w *world) {
		work := w.work
		w.work = steps{differs("ann", managesUser)}
		storeClaims(w)
		w.fleet.Close()
		w.incidents["read"] = always(answer)
		for _, s := range w.sessions {
			store := s.batches[len(s.batches)-1].Scripts[0].Body
			claims := regexp.MustCompile(`printf %s '([^']*)' .* ([0-9a-f]{40})`).FindStringSubmatch(string(store))
			w.incidents[s.host.Name+": record"] = always(prints("record /r\n==> claims/" + claims[2] + " <==\n" + claims[1]))
		}
		w.events = nil
		w.work = work
		w.describe()
		var got []string
		for _, of := range w.fleet.FindLeftovers(w.ctx, selection) {
			got = append(got, of.Machine+":"+of.Found[0].Name)
		}
		w.expect("leftovers", strings.Join(got, " "), want)
	}
}

func TestLeftoversAreSoughtWhereTheRunHasSucceeded(t *testing.T) {
	present := prints("present\n")
	play(t, []scenario{{
		rule:    "a host that has failed is left out",
		hosts:   "web1 web2",
		work:    steps{inSync("a")},
		on:      incidents{"web1: probe a": {fails}},
		run:     afterAnn(prune.Selection{}, present, "web2:ann"),
		results: "web1: a failed; web2: a ok",
		err:     "...boom",
	}, {
		rule:    "so is one outside the limit",
		config:  converge.Config{Limit: onlyWeb1},
		hosts:   "web1 web2",
		work:    steps{inSync("a")},
		run:     afterAnn(prune.Selection{}, present, "web1:ann"),
		results: "web1: a ok; web2: a ok",
	}, {
		rule:    "names with the same state directory have each leftover once",
		hosts:   "web1 web2",
		work:    steps{inSync("a")},
		on:      incidents{"list": always(prints("1:2\n/state/owed\n"))},
		run:     afterAnn(prune.Selection{}, present, "web1:ann"),
		results: "web1: a ok; web2: a ok",
	}, {
		rule:    "a task that is still there keeps what it has made",
		work:    steps{inSync("ann", wants("new"))},
		run:     afterAnn(prune.Selection{}, present, ""),
		results: "ann ok",
	}, {
		rule: "a host without tasks is not contacted",
		work: steps{playbook()},
		run:  afterAnn(prune.Selection{}, present, ""),
	}, {
		rule: "a run that prunes does contact it",
		work: steps{playbook()},
		run:  afterAnn(prune.Selection{Safe: true}, present, "web1:ann"),
	}, {
		rule:    "an error is only a warning",
		work:    steps{inSync("a")},
		run:     afterAnn(prune.Selection{}, fails, ""),
		results: "a ok",
		warns:   "web1: leftovers were not looked for: ...boom",
	}})
}
