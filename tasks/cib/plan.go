package cib

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Errors that Plan returns if the live configuration is unavailable.
var (
	ErrNotInstalled = errors.New("pacemaker is not installed (cibadmin is missing)")
	ErrNoCluster    = errors.New("no cluster is running here")
)

var (
	_ tasks.Task      = Configuration{}
	_ tasks.Secretive = Configuration{}
)

// Secrets returns the primitives' secrets, both raw and XML-escaped.
func (c Configuration) Secrets() []sh.Secret {
	var all []sh.Secret
	for _, p := range c.Primitives {
		for _, name := range slices.Sorted(maps.Keys(p.Secrets)) {
			secret := p.Secrets[name]
			all = append(all, secret)
			if escaped := escape(secret.Reveal()); escaped != secret.Reveal() {
				all = append(all, sh.NewSecret(escaped))
			}
		}
	}
	return all
}

// String returns "cluster configuration", since there is only one per host.
func (Configuration) String() string { return "cluster configuration" }

// Probe prints the configuration section of the live CIB, without its
// constantly changing status or its version. If pacemaker is not installed or
// not running, it prints that instead.
func (Configuration) Probe() sh.Script { return probe }

// Plan compares the live and declared configurations. The change is a single
// step, because the cluster applies it atomically; its diff shows the declared
// objects, one attribute per line. It returns [ErrNotInstalled],
// [ErrNoCluster], or an error if the live configuration is malformed or uses a
// declared ID for another type of object.
func (c Configuration) Plan(got string) (tasks.Change, error) {
	got = trim(got)
	switch got {
	case notInstalled:
		return tasks.Change{}, ErrNotInstalled
	case noCluster:
		return tasks.Change{}, ErrNoCluster
	}
	live, err := parse(got)
	if err != nil {
		return tasks.Change{}, err
	}
	c.Absent = slices.Concat(c.Absent, c.pruned(live))
	if err := c.supported(live); err != nil {
		return tasks.Change{}, err
	}
	wanted, err := merge(live, c)
	if err != nil {
		return tasks.Change{}, err
	}
	if wanted.equal(live) {
		return tasks.Change{}, nil
	}
	draft := draft(got, wanted.String(), c.gone(live))
	return tasks.Change{Steps: []tasks.Step{{
		Op:      tasks.Update,
		Field:   "configuration",
		Was:     text(live, c),
		Want:    text(wanted, c),
		Do:      apply(draft+c.quorum(), c.settle()),
		Preview: preview(draft),
	}}}, nil
}

// gone returns the existing primitives that must be removed.
func (c Configuration) gone(live *node) []string {
	m := &merger{ids: map[string]*node{}}
	m.index(live)
	var ids []string
	for _, id := range c.Absent {
		if n := m.ids[id]; n != nil && n.name == "primitive" {
			ids = append(ids, id)
		}
	}
	return ids
}

func (c Configuration) settle() time.Duration {
	if c.Settle == 0 {
		return 120 * time.Second
	}
	return c.Settle
}
