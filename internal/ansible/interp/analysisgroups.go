package interp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// regroup follows add_host and group_by, for all hosts that run them.
func (s *Analysis) regroup(t *project.Task, at guardedScope) {
	actors := s.hosts
	if t.Module == "add_host" {
		actors = actors[:1]
	}
	for _, host := range actors {
		if host == s.w.host && at.others {
			continue
		}
		for c, doubts := range s.calls(s.as(host), t, at) {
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
	s.Regrouped()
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
	if t.Module == "add_host" {
		return
	}
	_, known := given.Lookup("key")
	for _, pattern := range newNameMatcher(c, true).groups("key", "parents") {
		groups, read := s.groupVars[pattern]
		if !read {
			groups, err = s.GroupVars(pattern)
			if err != nil {
				s.gap(t.Place, t.Module, err)
			}
			s.groupVars[pattern] = groups
		}
		s.mayJoin(c.host, pattern, cause)
		for _, name := range slices.Sorted(maps.Keys(groups)) {
			if slices.Contains(s.run.vars.Host(c.host).Groups, name) {
				continue
			}
			setter := &vars.Setter{Level: "group vars", Doubts: doubts}
			if !known {
				setter.Doubts = extend(doubts, vars.Doubt{Guard: &vars.Guard{Text: "group_by puts the host in " + name, Place: t.Place}, Cause: cause})
			}
			s.mayJoin(c.host, name, cause)
			s.apply(c.host, setter, func(st vars.State) vars.State { return st.WithGroup(groups[name]) })
		}
	}
}

func (s *Analysis) mayJoin(host, pattern, cause string) {
	s.MayRegroup(pattern, cause)
	s.apply(host, &vars.Setter{}, func(st vars.State) vars.State { return st.WithUnknownGroups(pattern, cause) })
}
