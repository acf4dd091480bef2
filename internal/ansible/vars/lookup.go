package vars

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/lacking"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// Lookup runs a lookup plugin for with_NAME. The task's module decides the subdirectory that
// first_found searches.
func (v *View) Lookup(module, plugin string, terms []any) ([]any, error) {
	options := &jinja.Dict{}
	if strings.HasSuffix(plugin, "first_found") {
		options.Set("subdir", lookup.Subdir(module))
	}
	items, err := v.query(value.Place{}, plugin, terms, options)
	return v.unomitted(items), err
}

// query runs a lookup plugin for a template at some place.
func (v *View) query(at value.Place, plugin string, terms []any, options *jinja.Dict) ([]any, error) {
	v.read.data = true
	if lookup.Outside(plugin) {
		v.volatile()
	}
	finished, err := v.finish(terms, finishing{keepOmit: true, keepUndefined: true})
	if err != nil {
		return nil, err
	}
	terms, _ = jinja.List(finished)
	bridged, err := v.bridgesLookup(plugin)
	if err != nil {
		return nil, err
	}
	v.task.output = v.task.output || bridged || lookup.Outside(plugin) || !lookup.Pure(plugin)
	isStored := strings.HasSuffix(plugin, "password") && !lookup.Varies(plugin, terms)
	if bridged || strings.HasSuffix(plugin, "env") || !lookup.Pure(plugin) && !isStored {
		v.varies()
	}
	q := request{at: at, plugin: plugin, terms: terms, options: options, bridged: bridged}
	run := func() ([]any, error) {
		if v.recorder() != nil && (bridged || lookup.Outside(plugin) || !lookup.Pure(plugin)) {
			return v.recordedLookup(q)
		}
		if v.repeatsLookup(q) {
			return v.repeatedLookup(q)
		}
		if bridged || lookup.Acts(plugin) {
			v.ControlNode().Log.NoteOutput()
		}
		return (&surroundings{View: v}).answer(q)
	}
	if lookup.Pure(plugin) && !bridged {
		found, err := run()
		if len(found) == 1 && strings.HasSuffix(plugin, "template") {
			v.notePrinted("", "", found[0])
		}
		return found, err
	}
	if v.wary {
		return nil, errDeferred
	}
	if v.run.resolver.Distrusts(at) {
		return nil, source.Untrusted("use the lookup " + plugin)
	}
	key, err := jinja.String([]any{plugin, terms, options})
	if err != nil {
		return nil, err
	}
	if bridged { // it can read the host's variables
		key += v.host.Name
	}
	switch found, asked := v.answers[key]; {
	case v.second && asked:
		return found, nil
	case v.login:
		return v.run.once(key, v.ahead, run)
	case v.ahead:
		if tell := v.root.scope.Acts; tell != nil && (bridged || lookup.Acts(plugin)) {
			tell()
		}
		return frozenLookup(v, q, key)
	}
	found, err := runAndFreeze(v, q, key, run)
	if err == nil && v.answers != nil {
		v.answers[key] = found
	}
	return found, err
}

// request is a call of a lookup plugin, with final terms.
type request struct {
	at      value.Place
	plugin  string
	terms   []any
	options *jinja.Dict
	bridged bool
}

// answer runs the plugin.
func (s *surroundings) answer(q request) ([]any, error) {
	if q.bridged || lookup.Acts(q.plugin) {
		defer s.Acted()
	}
	if q.bridged || lookup.Outside(q.plugin) && !lookup.Pure(q.plugin) {
		defer s.run.options.ControlNode.Writing()()
	}
	if q.bridged {
		return s.bridgedLookup(q.at, q.plugin, q.terms, q.options)
	}
	found, err := lookup.Run(s, q.plugin, q.terms, q.options)
	if errors.Is(err, lookup.ErrUnknownSetting) && s.hasAnsible() {
		if s.ahead {
			return nil, jinja.Unknown{Cause: "the lookup " + q.plugin}
		}
		return s.bridgedLookup(q.at, q.plugin, q.terms, q.options)
	}
	s.noteLookup(q, found)
	if refused := lacking.Of(s.Context()).Lookup(q.plugin, found); refused != nil && lookup.Outside(q.plugin) {
		return nil, jinja.Fatal{Err: refused}
	}
	return found, cmp.Or(s.err, err)
}

// once runs a lookup for a connection variable. Every task needs those, and they often ask a
// password manager.
func (r *Run) once(key string, ahead bool, run func() ([]any, error)) ([]any, error) {
	if found, asked := r.answers.get(key); asked {
		return found()
	} else if ahead {
		return nil, jinja.Unknown{Cause: "a lookup"}
	}
	r.answers.add(key, sync.OnceValues(run))
	found, _ := r.answers.get(key)
	return found()
}

// surroundings is a view as a lookup plugin sees it.
type surroundings struct {
	*View
	err                  error // of a method that cannot return one
	concealed, generated []any
}

func (s *surroundings) ControlNode() controlnode.Reader {
	r := s.View.ControlNode()
	r.By.Lookup = true
	return r
}

func (s *surroundings) Read(path string) ([]byte, bool, error) {
	return s.readFile(s.ControlNode(), path, maxFile)
}

func (s *surroundings) Context() context.Context { return s.run.options.Context }
func (s *surroundings) Check() bool              { return s.run.options.Check != nil && s.run.options.Check() }

func (s *surroundings) ReadSecret(path string) ([]byte, bool, error) {
	err := s.ControlNode().AdmitSecret(path)
	if err != nil {
		return nil, false, err
	}
	return s.run.Inspect(path)
}

func (s *surroundings) Conceal(secret string) {
	s.run.secrets.add(secret)
	s.concealed = append(s.concealed, secret)
}

func (s *surroundings) Generated(password, seed string) {
	if s.run.holdsStrict(seed) {
		s.Conceal(password)
		return
	}
	s.run.addGenerated(password)
	s.generated = append(s.generated, password)
}

func (s *surroundings) Acted() {
	if s.run.options.Acted != nil {
		s.run.options.Acted()
	}
}

func (s *surroundings) Creatable() error {
	if s.run.options.Creatable == nil {
		return nil
	}
	return s.run.options.Creatable()
}

func (s *surroundings) Hosts(pattern string) ([]string, error) {
	if err := cmp.Or(s.sameGroups(), s.run.analysis.sameGroups(), s.ControlNode().AdmitGroups()); err != nil {
		return nil, err
	}
	hosts, _, err := s.roster().Match(pattern)
	return hosts, err
}

func (s *surroundings) Dir() string {
	dir := s.search()[len(s.search())-1]
	whole, _ := filepath.Abs(dir)
	return cmp.Or(whole, dir)
}

// Var is like [View.Var], but the error names what the value of a variable lacks.
func (s *surroundings) Var(name string) (any, bool, error) {
	got, _ := s.variable(name)
	if u, ok := got.(jinja.Undefined); ok && !isMissing(u) {
		return nil, false, u
	}
	return s.View.Var(name)
}

func (s *surroundings) VarNames(containing string) []string {
	if s.run.analysis != nil {
		s.run.analysis.noteListing()
	}
	names, err := s.names(containing)
	s.err = errors.Join(s.err, err)
	return names
}

func (s *surroundings) Render(path string, options map[string]any, vars *jinja.Dict) (any, error) {
	all := map[string]any{}
	maps.Copy(all, options)
	if vars != nil {
		all["template_vars"] = vars
	}
	return s.evaluateFile(path, all)
}
