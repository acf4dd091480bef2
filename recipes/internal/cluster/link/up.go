package link

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The names of the checks in a run's output.
const (
	UpTask        = "the interfaces of the VIPs are up"
	SomewhereTask = "a node can hold the VIPs"
)

// Up fails with an [Error] if one of a host's interfaces cannot carry traffic. It
// belongs at the end of a run, so that the other nodes are repaired first.
type Up struct {
	Host string
	NICs []string
}

var (
	_ tasks.Questioner = Up{}
	_ tasks.Sampler    = Up{}
)

func (Up) String() string { return UpTask }

// Probe prints the interfaces that are down.
func (u Up) Probe() sh.Script { return Show(u.NICs...) }

// Question implements [tasks.Questioner].
func (u Up) Question() tasks.Question { return tasks.Question{Probe: u.Probe(), Answer: u.Probe()} }

// Plan changes nothing.
func (u Up) Plan(got string) (tasks.Change, error) {
	if down := Parse(u.Host, got); len(down) > 0 {
		return tasks.Change{}, &tasks.FinalError{Err: Error(down)}
	}
	return tasks.Change{}, nil
}

// Sample simulates working interfaces.
func (Up) Sample() (before, after string) { return "", "" }

// Somewhere returns a preflight check that fails if the main VIP's interface is down
// on every reachable node, because no change could then be completed. Otherwise it
// warns of the host's interfaces that are down, in case the run fails before [Up].
// The first of nics is that of the main VIP.
func Somewhere(host string, nics []string, nodes []inventory.Host) recipes.Deferred {
	here := Up{Host: host, NICs: nics}
	return recipes.Deferred{Name: SomewhereTask, Unless: here, From: nodes, Source: here.Probe(), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		v := verdict{Nowhere: true}
		for _, a := range answers {
			// The preflight check of the interface reports a missing one.
			down := slices.DeleteFunc(Parse(a.Host, a.Printed), func(d Down) bool { return d.Missing })
			if a.Host == host {
				v.Down = down
			}
			if a.Err == nil && (len(down) == 0 || down[0].NIC != nics[0]) {
				v.Nowhere = false
			}
		}
		return recipes.Resolved{Task: v}, nil
	}}
}

// verdict is the result of [Somewhere].
type verdict struct {
	Down    Error
	Nowhere bool
}

func (verdict) String() string                 { return SomewhereTask }
func (verdict) Probe() sh.Script               { return "" }
func (verdict) Sample() (before, after string) { return "", "" }

func (v verdict) Plan(string) (tasks.Change, error) {
	switch {
	case len(v.Down) == 0:
		return tasks.Change{}, nil
	case v.Nowhere:
		return tasks.Change{}, &tasks.FinalError{Err: v.Down}
	}
	return tasks.Change{Warning: warning.LinkDown.Label(v.Down.Error())}, nil
}
