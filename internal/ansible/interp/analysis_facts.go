package interp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// hostFacts are the facts that an analysis has gathered from its host.
type hostFacts struct {
	all      *jinja.Dict // nil until then
	outdated bool        // a task may have changed the host, or may gather in another way
}

var (
	// lastingFact matches the facts that do not depend on the login, and that tasks do not change.
	lastingFact = lazyregexp.New(`^(module_setup|ansible_(os_family|distribution(_(major_version|release|version))?|architecture|machine|system|` +
		`pkg_mgr|service_mgr|memtotal_mb|processor_(cores|count|vcpus)|virtualization_(role|type)))$`)

	// fleetingFact matches those that differ from one login to the next.
	fleetingFact = lazyregexp.New(`^ansible_(date_time|uptime_seconds|loadavg|memfree_mb|memory_mb|swapfree_mb|mounts|env)$`)
)

// current returns the facts, with unknown values for those that a run may find otherwise.
func (f hostFacts) current() *jinja.Dict {
	facts := &jinja.Dict{}
	for key, v := range f.all.All {
		name := fmt.Sprint(key)
		if fleetingFact().MatchString(name) || f.outdated && !lastingFact().MatchString(name) {
			v = jinja.Unknown{Cause: theLaterFacts}
		}
		facts.Set(name, v)
	}
	return facts
}

// useHostFacts follows a call of setup with the facts that the host has now, if the analysis may ask for them.
func (s *Analysis) useHostFacts(t *project.Task, at guardedScope) error {
	keywords := &at.sc.keywords
	isForOwnHost := s.w.host == s.host && !at.others && keywords.DelegateTo == nil && (keywords.RunOnce == nil || t == s.w.gather)
	if s.Gather == nil || !isForOwnHost || t.Loop != nil {
		return nil
	}
	doubts, runs := s.judge(s.w, at, nil)
	if !runs || s.facts.all == nil && len(doubts) > 0 {
		return nil
	}
	if s.facts.all == nil {
		play, err := gatheringPlay(s.call(s.w, t, at, nil, nil), s.Names(s.host))
		if err != nil {
			s.gap(t.Place, "gathering the facts", err)
			return nil
		}
		all, err := s.Gather(play)
		if err != nil {
			return err
		}
		s.facts.all = all
	}
	facts := s.facts.current()
	outdated := s.facts.outdated
	s.apply(s.host, &vars.Setter{}, func(st vars.State) vars.State {
		if outdated {
			st = st.WithSomeFacts(theLaterFacts)
		}
		return st.WithUnknownFacts("").WithFacts(facts)
	})
	s.facts.outdated = true
	return nil
}

// gatheringPlay returns a play that only makes a call of setup, with the same login and arguments.
// It fails if only a run knows these. Names has those of the variables that earlier tasks may have set.
func gatheringPlay(c *call, names []string) (value.Node, error) {
	given, err := c.knownArguments()
	given.Delete("parallel") // only gather_facts has it
	play := jinja.DictOf("hosts", c.host, "gather_facts", false, "tasks", []any{jinja.DictOf("ansible.builtin.setup", given)})

	k := keyword.Evaluator{View: c.view}
	keywords := &c.scope.keywords
	for name, n := range map[string]*value.Node{
		"connection": keywords.Connection, "remote_user": keywords.RemoteUser, "port": keywords.Port,
		"become": keywords.Become, "become_user": keywords.BecomeUser, "become_method": keywords.BecomeMethod,
		"become_flags": keywords.BecomeFlags, "become_exe": keywords.BecomeExe,
	} {
		if n != nil {
			play.Set(name, k.Value(n))
		}
	}

	variables := &jinja.Dict{}
	carry := func(name string, at value.Place) {
		variables.Set(name, k.Value(&value.Node{Place: at, Kind: value.Text, Text: "{{ " + name + " }}"}))
	}
	layers := c.layers(c.scope, nil)
	for _, mapping := range slices.Concat(layers.Defaults, layers.Play, layers.Params) {
		for _, e := range mapping.Pairs {
			if value.IsConnectionVariable(e.Key) {
				carry(e.Key, e.Place)
			}
		}
	}
	for _, name := range names {
		if value.IsConnectionVariable(name) && slices.ContainsFunc(c.view.Definitions(name), isFromTask) {
			carry(name, c.task.Place)
		}
	}
	play.Set("vars", variables)
	return vars.Written(play), cmp.Or(err, k.Err)
}

func isFromTask(d *vars.Definition) bool {
	return d.Counts && !d.AnyName && slices.Contains([]string{"set_fact", "include_vars", "add_host"}, d.Level)
}

// mayReturnAnyFact reports whether a task calls a module that hrun does not implement, and that may define variables.
func (s *Analysis) mayReturnAnyFact(t *project.Task, at guardedScope) bool {
	if _, isAction := s.run.actions[t.Module]; isAction {
		return false
	}
	action := t.Action
	if jinja.IsTemplate(action) {
		text, err := s.view(s.w, at, at.anyItem(), nil).Text(value.Node{Place: t.Place, Kind: value.Text, Text: action})
		if err != nil {
			return true
		}
		action = strings.TrimSpace(text)
	}
	_, native := s.run.modules[project.ShortName(action)]
	if native && !s.run.bridge.Replaces(action, t.Collections) {
		return false
	}
	return s.run.bridge.MayReturnFacts(action, t.Collections)
}
