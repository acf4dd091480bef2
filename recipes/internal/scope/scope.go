// Package scope evaluates Ansible's variables and templates for the hosts of a Go recipe, while
// its play is built.
package scope

import (
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/module/facts"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// factName is the name of the fact that holds all of Ansible's.
const factName = "ansible_facts"

// shared is what the hosts of one play have in common.
type shared struct {
	roster roster.Roster[inventory.Host]
	run    *vars.Run
	probe  sh.Script
	facts  map[string]vars.State // by host
}

func newShared(p *recipes.Play) *shared {
	ctx, local := p.Context(), inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	s := &shared{roster: roster.Unwrap(p.Inventory.Roster(local)), probe: facts.Probe(), facts: map[string]vars.State{}}
	if w := walkOf(ctx); w != nil {
		s.run = w.Run
		return s
	}
	file, config := s.roster.Config()
	python := bridge.New(plugins.New(ctx, config.Playbook.PluginPaths, config.Playbook.CollectionsPath), file, func(stop func()) { program.AtEnd(ctx, stop) })
	for _, dir := range s.roster.Resolver().PlayDirs() {
		python.Add(dir, true)
	}
	s.run = vars.New(vars.Options{
		Context: ctx, Inventory: p.Inventory, Localhost: local, Bridge: python, Legacy: config.Playbook.LegacyValues,
		Creatable: func() error {
			return errors.New("a Go recipe cannot write it, since a check must change nothing; use Play.Secrets")
		},
		Warn:    func(warning string) { p.Warn("%s", warning) },
		Conceal: func(secret string) { p.Conceal(sh.NewSecret(secret)) },
	})
	return s
}

// Scope is one evaluation for a host.
type Scope struct {
	*shared
	host *recipes.Host
	Walk *Walk // nil unless a playbook has called the role

	// Incomplete says that a fact was not known, so that no result or error can be trusted.
	Incomplete bool

	standIn *vars.State // the facts of some other host
}

// ErrTooLate is for an evaluation whose errors, facts and secrets would not reach the run.
var ErrTooLate = errors.New("variables and templates can be evaluated only in a role, or in a function of Host.After")

// Of starts an evaluation.
func Of(h *recipes.Host) (*Scope, error) {
	p := h.Play()
	if p == nil || p.Inventory == nil {
		return nil, errors.New("the host is not part of a play with an inventory")
	}
	if program.Closed(p.Context(), h) {
		return nil, ErrTooLate
	}
	return &Scope{shared: program.PerBuild(p.Context(), p, func() *shared { return newShared(p) }), host: h, Walk: walkOf(p.Context())}, nil
}

// Variable returns a variable of the host as it is written, or null.
func (s *Scope) Variable(name string) value.Node {
	if s.Walk != nil {
		return s.Walk.View(vars.Scope{}).AboveDefaults(name)
	}
	n, _ := s.roster.Variable(&s.host.Host, name)
	return n
}

// Open reads a value source, and returns other nodes unchanged.
func (s *Scope) Open(n value.Node) (value.Node, error) { return s.roster.Resolver().Open(n) }

// View returns the host's variables and facts, with those of a scope.
func (s *Scope) View(sc vars.Scope) *vars.View {
	if s.Walk != nil {
		return s.Walk.View(sc)
	}
	sc.Gather, sc.Search = s.gather, s.roster.Resolver().PlayDirs()
	if dir, err := filepath.Abs(sc.Search[0]); err == nil {
		sc.Magic = jinja.DictOf("playbook_dir", dir)
	}
	return s.run.ViewOf(&s.host.Host, sc)
}

// Fields returns the fields of the flat structs that some pointers lead to.
func Fields[T any](structs ...T) (all []decode.FlatField) {
	for _, s := range structs {
		all = append(all, decode.FlatFields(reflect.Indirect(reflect.ValueOf(s)))...)
	}
	return all
}

// Values returns the fields of flat structs as a mapping. A nil pointer is left out.
func (s *Scope) Values(fields []decode.FlatField) (value.Node, error) {
	all := value.Node{Kind: value.Mapping}
	for _, f := range fields {
		if f.Value.Kind() == reflect.Pointer && f.Value.IsNil() {
			continue
		}
		like, _ := s.roster.Variable(&s.host.Host, f.Name)
		if kind := reflect.Indirect(f.Value).Kind(); like.HasTemplate() && (kind == reflect.Map || kind == reflect.Slice || kind == reflect.Struct) {
			// Only its shape matters, so this gathers nothing and runs no command.
			like, _ = s.run.ViewOf(&s.host.Host, vars.Scope{Defaults: []value.Node{all}, Ahead: true}).Final(f.Name, like)
		}
		n, err := decode.Encode(f.Value, like)
		if err != nil {
			return all, fmt.Errorf("%s: %w", f.Name, err)
		}
		all.Pairs = append(slices.DeleteFunc(all.Pairs, func(e value.Entry) bool { return e.Key == f.Name }), value.Entry{Key: f.Name, Value: n})
	}
	return all, nil
}

// With returns the host's variables and facts with the fields above them, and the fields as a mapping.
func (s *Scope) With(fields []decode.FlatField) (*vars.View, value.Node, error) {
	own, err := s.Values(fields)
	if err != nil {
		return nil, own, err
	}
	locals, err := s.run.Plain(own) // which conceals the secrets
	if err != nil {
		return nil, own, err
	}
	return s.View(vars.Scope{Locals: locals.(*jinja.Dict)}), own, nil
}

// Facts returns all of the host's facts, or nil if they have yet to be gathered.
func (s *Scope) Facts() (*jinja.Dict, error) {
	printed, known := s.host.Fact(factName, s.probe)
	if !known {
		s.Incomplete = true
		return nil, nil
	}
	return s.parse(printed)
}

// gather implements [vars.Scope.Gather].
func (s *Scope) gather(of *inventory.Host) (vars.State, error) {
	var printed string
	var known bool
	if of.Name == s.host.Name {
		printed, known = s.host.Fact(factName, s.probe)
	} else {
		printed, known = s.host.Play().Fact(*of, factName, s.probe)
	}
	if !known {
		// Going on with another host's facts lets a loop over hostvars ask for all at once.
		if s.Incomplete = true; s.standIn != nil {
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
		return nil, errors.New("the fact " + factName + " is not valid JSON")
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
