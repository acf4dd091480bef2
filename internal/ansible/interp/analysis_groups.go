package interp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// regroup follows add_host and group_by, for all hosts that run them.
func (s *Analysis) regroup(t *project.Task, at guardedScope) {
	actors := s.hosts
	k := keyword.Evaluator{View: s.view(s.w, at, at.anyItem(), nil)}
	once := s.w.runsOnce(t, at.sc, &k)
	if once {
		actors, at = s.leaders(t, at)
	}
	if t.Module == "add_host" { // the lists of the play get the host too
		s.peers.mayBeMissing()
		s.UnknownHosts = theOtherHosts
	}
	for _, host := range actors {
		if host == s.w.host && at.others && !once {
			continue
		}
		for c, doubts := range s.calls(s.as(host), t, at) {
			if !once {
				doubts = s.onHost(host, t, doubts)
			}
			given, err := c.knownArguments()
			if err == nil && len(doubts) == 0 {
				c.others = adder{}
				err = c.perform(given)
			}
			for _, param := range []string{"name", "host", "hostname"} {
				if name, ok := given.Lookup(param); ok {
					s.LabelHost(fmt.Sprint(name), vars.Setter{Level: t.Module, Place: t.Place, Hidden: c.hasNoLog()})
				}
			}
			if err != nil || len(doubts) > 0 {
				s.mayRegroup(c, given, doubts, err)
			}
		}
	}
	s.Changed()
}

// adder changes the inventory, which exists only in memory.
type adder struct{ isolated }

func (adder) add(c *call, a *addition) (bool, error) {
	a.apply(c.run.vars)
	return a.changed, a.err
}

// mayRegroup accounts for an add_host or a group_by that is in doubt, or whose arguments are.
func (s *Analysis) mayRegroup(c *call, given *jinja.Dict, doubts []vars.Doubt, err error) {
	t := c.task
	cause := causeOf(err)
	if cause == "" {
		cause = doubts[0].Cause
	}
	if t.Module == "add_host" {
		s.gap(t.Place, t.Module, cmp.Or[error](err, jinja.Unknown{Cause: cause}))
		s.MayRegroup("all", cause)
	}
	for _, pattern := range newNameMatcher(c, true).groups("groups", "group", "groupname") {
		s.MayRegroup(pattern, cause)
	}
	host := c.host
	_, known := given.Lookup("key")
	params := []string{"key", "parents"}
	if t.Module == "add_host" {
		host = s.mayAddVariables(c, given, cause)
		params = []string{"groups", "group", "groupname"}
	}
	for _, pattern := range newNameMatcher(c, true).groups(params...) {
		groups, read := s.groupVars[pattern]
		if !read {
			groups, err = s.GroupVars(pattern)
			if err != nil {
				s.gap(t.Place, t.Module, err)
			}
			s.groupVars[pattern] = groups
		}
		s.mayJoin(host, pattern, cause)
		for _, name := range slices.Sorted(maps.Keys(groups)) {
			if slices.Contains(s.run.vars.Host(host).Groups, name) {
				continue
			}
			setter := &vars.Setter{Level: "group vars", Doubts: doubts}
			if !known {
				setter.Doubts = extend(doubts, vars.Doubt{Guard: &vars.Guard{Text: t.Module + " puts the host in " + name, Place: t.Place}, Cause: cause})
			}
			s.mayJoin(host, name, cause)
			s.apply(host, setter, func(st vars.State) vars.State { return st.WithGroup(groups[name]) })
		}
	}
}

// mayAddVariables accounts for the variables of an add_host that is in doubt. It returns the host that
// gets them, which may be the analysis's own if that is not known.
func (s *Analysis) mayAddVariables(c *call, given *jinja.Dict, cause string) (host string) {
	t := c.task
	host = s.host
	m := s.run.modules[t.Module]
	for key, v := range given.All {
		if p, _ := m.Param(fmt.Sprint(key)); p.Name == "name" {
			host = fmt.Sprint(v)
		}
	}
	doubt := vars.Doubt{Guard: &vars.Guard{Text: "add_host names this host", Place: t.Place}, Cause: cause}
	setter := &vars.Setter{Level: t.Module, Place: t.Place, Doubts: []vars.Doubt{doubt}}
	for _, args := range t.Args {
		for _, e := range args.Pairs {
			if p, _ := m.Param(e.Key); p.Name != "name" && p.Name != "groups" {
				s.apply(host, setter, func(st vars.State) vars.State { return st.WithSet(e.Key, jinja.Unknown{Cause: cause}) })
			}
		}
	}
	return host
}

func (s *Analysis) mayJoin(host, pattern, cause string) {
	s.MayRegroup(pattern, cause)
	s.mayHaveJoined[host] = true
	s.apply(host, &vars.Setter{}, func(st vars.State) vars.State { return st.WithUnknownGroups(pattern, cause) })
}

// mayAddAnyHost accounts for unknown tasks that may call add_host, which can also give variables to a host outside the play.
func (s *Analysis) mayAddAnyHost(t *project.Task, cause string) {
	s.MayRegroup("*", cause)
	s.peers.mayBeMissing()
	s.UnknownHosts = cause
	if !s.member[s.host] {
		s.apply(s.host, &vars.Setter{Level: t.Module, Place: t.Place}, anyName(vars.AsSet, cause))
	}
	s.Changed()
}

// withPossibleMembers adds the other hosts that may have joined a group, since they can define variables for any host.
func (s *Analysis) withPossibleMembers(hosts []string) []string {
	others := maps.Clone(s.mayHaveJoined)
	delete(others, s.host)
	for _, host := range hosts {
		delete(others, host)
	}
	return slices.Concat(hosts, slices.Sorted(maps.Keys(others)))
}
