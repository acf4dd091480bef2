// Package scope evaluates Ansible's variables and templates for the hosts of a Go recipe, while
// its play is built.
package scope

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/module/facts"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// FactName is the name of the fact that holds all of Ansible's.
const FactName = program.AnsibleFacts

// shared is what the hosts of one play have in common.
type shared struct {
	run    *vars.Run
	python *bridge.Bridge // nil with a [Walk]
	dirs   []string       // of the playbooks
	probe  sh.Script
	facts  map[string]vars.State // by host
}

func newShared(p *recipes.Play) *shared {
	ctx, local := p.Context(), inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	s := &shared{probe: facts.Probe(), facts: map[string]vars.State{}}
	if w := walkOf(ctx); w != nil {
		s.run = w.Run
		return s
	}
	hosts := roster.Unwrap(p.Inventory.Roster(local))
	file, config := hosts.Config()
	s.python = bridge.New(plugins.New(ctx, config.Playbook.PluginPaths, config.Playbook.CollectionsPath), file, func(stop func()) { program.AtEnd(ctx, stop) })
	s.dirs = hosts.Resolver().PlayDirs()
	for _, dir := range s.dirs {
		s.python.Add(dir, true)
	}
	s.run = vars.New(vars.Options{
		Context: ctx, Inventory: p.Inventory, Localhost: local, Bridge: s.python, Legacy: config.Playbook.LegacyValues,
		Creatable: func() error {
			return errors.New("a Go recipe cannot write it, since a check must change nothing; use Play.Secrets")
		},
		Warn:    func(warning string) { p.Warn("%s", warning) },
		Conceal: func(secret string) { p.Conceal(sh.NewSecret(secret)) },
	})
	s.python.Python.Warn = func(warning string) { p.Warn("%s", warning) }
	s.python.Python.Earlier = s.run.Plugins().Python()
	return s
}

// Scope is one evaluation for a host.
type Scope struct {
	*shared
	*memory
	source
	port
	host *recipes.Host
	role *string // its name; nil unless [Scope.From] has set it
	Walk *Walk   // nil unless a playbook has called the role

	// Incomplete says that a fact was not known, so that no result or error can be trusted.
	Incomplete bool

	standIn *vars.State // the facts of some other host
}

// ErrTooLate is for an evaluation whose errors, facts and secrets would not reach the run.
var ErrTooLate = errors.New("variables and templates can be evaluated only in a role, or in a function of Host.After")

// Of starts an evaluation.
func Of(h *recipes.Host) (*Scope, error) {
	p := program.PlayOf(h)
	if p == nil || p.Inventory == nil {
		return nil, errors.New("the host is not part of a play with an inventory")
	}
	if program.Closed(p.Context(), h) {
		return nil, ErrTooLate
	}
	ctx := p.Context()
	return &Scope{
		shared: program.PerBuild(ctx, p, func() *shared { return newShared(p) }), memory: memoryOf(h),
		host: h, Walk: walkOf(ctx), source: source{ctx, value.Place{File: "the role"}},
	}, nil
}

// From names the Go file that evaluates. Without a [Walk], its directory stands for a role's.
func (s *Scope) From(file string, line int) {
	s.SearchFrom(file, line)
	p := program.PlayOf(s.host)
	s.role = new(program.SourceName(p.Context(), p.Inventory, file))
}

// SearchFrom is like From, but only for files and plugins: it does not set role_name or role_path.
func (s *Scope) SearchFrom(file string, line int) {
	p := program.PlayOf(s.host)
	dir := paths.Abs(program.SourceDir(p.Context(), p.Inventory, file))
	s.at = value.Place{File: filepath.Join(dir, filepath.Base(file)), Line: line, Base: dir}
	if s.python != nil {
		type role struct {
			*shared
			dir string
		}
		program.PerBuild(p.Context(), role{s.shared, dir}, func() bool { s.python.Add(dir, false); return true })
	}
}

// View returns the host's variables and facts, with those of a role.
func (s *Scope) View(r vars.Ranked) *vars.View {
	s.run.Mask(r)
	if s.Walk != nil {
		return s.Walk.View(r)
	}
	sc, magic := vars.Scope{Gather: s.gather, Search: s.dirs, Ahead: s.guessed}, jinja.DictOf("playbook_dir", paths.Abs(s.dirs[0]))
	if dir := s.at.Base; dir != "" {
		sc.Search = append([]string{dir}, s.dirs...)
	}
	if s.role != nil {
		magic.Set("role_path", s.at.Base)
		magic.Set("role_name", *s.role)
		magic.Set("ansible_role_name", *s.role)
	}
	sc.Magic = magic
	return s.run.ViewOf(&s.host.Host, r.Assign(vars.State{}), r.Over(sc))
}

// Guess notes that the role continues with a placeholder. From then on, its errors are dropped, and
// no lookup with effects runs for it.
func (s *Scope) Guess() {
	s.guessed = true
	s.host.AddError(program.ErrGuessed)
}

// Facts returns all of the host's facts, or nil if they have yet to be gathered. They are for a module, and
// must not decide which work the recipe adds.
func (s *Scope) Facts() (*jinja.Dict, error) {
	s.outline().PassesFacts.Store(true)
	printed, known := s.host.Fact(FactName, s.probe)
	if !known {
		s.Incomplete = true
		return nil, nil
	}
	return s.parse(printed)
}

func (s *Scope) outline() *program.Outline {
	return program.OutlineOf(program.PlayOf(s.host).Context())
}

// gather implements [vars.Scope.Gather].
func (s *Scope) gather(of *inventory.Host) (vars.State, error) {
	s.outline().ReadsFacts.Store(true)
	var printed string
	var known bool
	if of.Name == s.host.Name {
		printed, known = s.host.Fact(FactName, s.probe)
	} else {
		printed, known = program.PlayOf(s.host).Fact(*of, FactName, s.probe)
	}
	if !known {
		// Going on with another host's facts lets a loop over hostvars ask for all at once.
		s.Incomplete = true
		if s.standIn != nil {
			return *s.standIn, nil
		}
		return vars.State{}, jinja.Unknown{Cause: "the facts of " + of.Name}
	}
	state, parsed := s.facts[of.Name]
	if !parsed {
		found, err := s.parse(printed)
		if err != nil {
			return state, err
		}
		state = state.WithFacts(found)
		s.facts[of.Name] = state
	}
	s.standIn = &state
	return state, nil
}

// parse reads the probe's output, or the JSON object that a test has in its place.
func (s *Scope) parse(printed string) (*jinja.Dict, error) {
	if !strings.HasPrefix(printed, "{") {
		return facts.Parse(printed), nil
	}
	object, ok := value.ParseJSONObject([]byte(printed), value.Place{})
	if !ok {
		return nil, errors.New("the fact " + FactName + " is not valid JSON")
	}
	found := &jinja.Dict{}
	for _, e := range object.Pairs {
		v, err := s.run.Plain(e.Value)
		if err != nil {
			return nil, err
		}
		found.Set("ansible_"+strings.TrimPrefix(e.Key, "ansible_"), v)
	}
	return found, nil
}
