package varsplugins

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// Stage is when Ansible asks a plugin.
type Stage string

// The stages.
const (
	Inventory Stage = "inventory" // its answers become part of the inventory
	Task      Stage = "task"      // they rank like group_vars and host_vars
)

// Options say which plugins a [Session] runs.
type Options struct {
	Python    *python.Process
	Settings  *ansiblecfg.Playbook
	Plugins   []Plugin // all that were found, the ignored ones too
	Dirs      []string // with plugins, besides the search path, in Ansible's order
	Playbooks []string // the directories that may have collections; the first is the base of relative paths
	Need      Need
	Limit     time.Duration // for one answer; 0 means none
	Warn      func(string)  // gets each warning of a plugin or of ansible-core once
}

// Session asks plugins in one worker, and each question only once. It is safe for concurrent use.
type Session struct {
	Options

	mu            sync.Mutex
	worker        *python.Worker // nil until it is needed
	hosts, groups descriptions
	parents       map[string][]string               // of the groups
	failures      map[[sha256.Size]byte]error       // of plugins, by question
	answers       map[[sha256.Size]byte][]Answer    // by question
	layers        map[[sha256.Size]byte]value.Layer // by content, since many hosts get the same
	warned        map[string]bool
	missing       []Plugin // enabled, but not installed
	postponed     error
	abandoned     bool // the command goes on without the plugins
}

// New returns a session that has started nothing.
func New(o Options) *Session {
	return &Session{
		Options: o, parents: map[string][]string{}, warned: map[string]bool{},
		failures: map[[sha256.Size]byte]error{}, answers: map[[sha256.Size]byte][]Answer{}, layers: map[[sha256.Size]byte]value.Layer{},
	}
}

// Question asks for the variables of a host, or else of some groups together.
type Question struct {
	Stage  Stage
	Dir    string // of an inventory or a playbook
	Host   *Host
	Groups []string // the weakest first
}

// Answer is that of one plugin.
type Answer struct {
	Builtin   bool // it only marks the position of host_group_vars, whatever the stage of that
	Variables value.Layer
}

// AddGroup makes a group known to the plugins, or updates it.
func (s *Session) AddGroup(g Group) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parents[g.Name] = g.Parents
	s.groups.set(g.Name, g.Variables, map[string]any{"parents": g.Parents, "hosts": g.Hosts, "priority": g.Priority})
}

// Knows reports whether a group has been added with the same parents.
func (s *Session) Knows(g Group) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	parents, known := s.parents[g.Name]
	return known && slices.Equal(parents, g.Parents)
}

// AddHost is like [Session.AddGroup].
func (s *Session) AddHost(h Host) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addHost(h)
}

func (s *Session) addHost(h Host) json.RawMessage {
	return s.hosts.set(h.Name, h.Variables, map[string]any{"groups": h.Groups, "implicit": h.Implicit})
}

// Order returns an empty answer for each plugin that runs at a stage.
func (s *Session) Order(r *source.Resolver, stage Stage) ([]Answer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ask(r, stage, paths.Abs("."), nil, nil)
}

// Ask returns the answers of the plugins, the weakest first. The resolver decrypts for them, and its
// context ends the wait.
func (s *Session) Ask(r *source.Resolver, q Question) ([]Answer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	entities := map[string]any{"host": "", "groups": q.Groups}
	var host json.RawMessage
	if q.Host != nil {
		entities["host"] = q.Host.Name
		host = s.addHost(*q.Host)
	}
	answers, err := s.ask(r, q.Stage, q.Dir, entities, host)
	if err != nil {
		return nil, err
	}
	err = s.refuseMissing(q)
	if err != nil && len(s.Playbooks) == 0 {
		s.postponed = err
		return answers, nil
	}
	return answers, err
}

// Postponed returns the error for a missing plugin, or nil. A session without playbooks does not return that
// at once, since a playbook may yet bring the collection. No task may run with its answers.
func (s *Session) Postponed() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.postponed
}

// reply is what the worker sends: a request to decrypt, or with the Op "done" its answers.
type reply struct {
	Op, Text, Error            string
	Warnings, Secrets, Missing []string
	Answers                    []struct {
		Plugin, File string
		Builtin      bool
		Variables    json.RawMessage
	}
}

// ask is like askPlugins, but only warns of a failure that the command can bear.
func (s *Session) ask(r *source.Resolver, stage Stage, dir string, entities map[string]any, host json.RawMessage) ([]Answer, error) {
	if s.abandoned {
		return s.builtinOnly(), nil
	}
	answers, err := s.askPlugins(r, stage, dir, entities, host)
	if err == nil || r.Lifetime().Err() != nil || !s.Dispensable() {
		return answers, err
	}
	s.abandoned = true
	s.Warn("going on without the values of vars plugins: " + err.Error())
	return s.builtinOnly(), nil
}

func (s *Session) askPlugins(r *source.Resolver, stage Stage, dir string, entities map[string]any, host json.RawMessage) ([]Answer, error) {
	key := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s", stage, stable.Quote(dir), stable.Quote(entities), host))
	answers, asked := s.answers[key]
	if asked || s.failures[key] != nil {
		return answers, s.failures[key]
	}
	got, err := s.exchange(r, map[string]any{"op": "vars", "stage": stage, "path": paths.Abs(dir), "entities": entities})
	s.warn(got.Warnings)
	if err != nil {
		return nil, err
	}
	if got.Error != "" {
		s.failures[key] = errors.New(got.Error)
		return nil, s.failures[key]
	}
	for _, a := range got.Answers {
		layer, err := s.layer(a.Variables, a.Plugin, value.Place{File: Shown(a.File), Base: dir})
		if err != nil {
			return nil, fmt.Errorf("the answer of the vars plugin %s: %w", a.Plugin, err)
		}
		answers = append(answers, Answer{Builtin: a.Builtin, Variables: layer})
	}
	s.noteMissing(got.Missing)
	if stage == Task && len(s.missing) > 0 {
		answers = append(answers, Answer{}) // or the inventory would ask no questions
	}
	s.answers[key] = answers
	return answers, nil
}

func (s *Session) warn(warnings []string) {
	for _, text := range warnings {
		if !s.warned[text] {
			s.warned[text] = true
			s.Warn(text)
		}
	}
}

func (s *Session) layer(variables json.RawMessage, plugin string, at value.Place) (value.Layer, error) {
	key := sha256.Sum256(fmt.Appendf(nil, "%s %s %s", stable.Quote(at.File), stable.Quote(at.Base), variables))
	layer, known := s.layers[key]
	if known || variables == nil {
		return layer, nil
	}
	var root wireNode
	err := json.Unmarshal(variables, &root)
	if err != nil {
		return nil, err
	}
	layer = root.node(at, slices.Contains(s.Settings.Vars.Public, plugin)).Pairs
	s.layers[key] = layer
	return layer, nil
}

// exchange sends a request, and decrypts for the worker until that is done.
func (s *Session) exchange(r *source.Resolver, request map[string]any) (reply, error) {
	ctx := r.Lifetime()
	isNew := s.worker == nil || !s.worker.Usable()
	if isNew {
		err := s.start(ctx, r)
		if err != nil {
			return reply{}, err
		}
		request["setup"] = s.setup()
	}
	request["groups"] = s.groups.take(isNew)
	request["hosts"] = s.hosts.take(isNew)
	defer context.AfterFunc(ctx, s.worker.Abort)()
	for {
		var got reply
		err := s.worker.Exchange(request, &got, s.Limit)
		r.Secrets.Add(got.Secrets...)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = fmt.Errorf("timed out after %s; to allow more, set HRUN_INVENTORY_TIMEOUT, for example to 5m", s.Limit)
		}
		switch {
		case err != nil:
			s.worker.Close()
			return got, cmp.Or(context.Cause(ctx), fmt.Errorf("running the vars plugins: %w", err))
		case got.Error != "" && isNew: // it may not be set up
			s.worker.Close()
			return got, nil
		case got.Op == "done":
			return got, nil
		}
		plain, err := r.Decrypt(got.Text)
		request = map[string]any{"data": []byte(plain)}
		if err != nil {
			request["error"] = err.Error()
		}
	}
}

func (s *Session) start(ctx context.Context, r *source.Resolver) error {
	if s.worker != nil {
		s.worker.Close()
	}
	first := s.Plugins[slices.IndexFunc(s.Plugins, func(p Plugin) bool { return !p.IsIgnored(s.Settings) })]
	err := input.MayRun(r.Context(), cmp.Or(first.File, first.Name))
	if err != nil {
		return fmt.Errorf("%s: %w", first, err)
	}
	err = Runnable(s.Python, first)
	if err != nil {
		return err
	}
	s.worker, err = s.Python.Fork(ctx, python.Preparation{Op: "vars"})
	return err
}

// Runnable returns an error that names a plugin if there is no ansible-core.
func Runnable(in *python.Process, p Plugin) error {
	_, err := in.Core()
	if err != nil {
		return fmt.Errorf("%s %w%s%s", p, err, p.needsCollection(), p.optOut())
	}
	return nil
}

func (s *Session) setup() map[string]any {
	var ignored []string
	for _, p := range s.Plugins {
		if p.IsIgnored(s.Settings) {
			ignored = append(ignored, p.Name)
		}
	}
	return map[string]any{
		"enabled": s.Settings.EnabledVarsPlugins(), "run": s.Settings.RunVarsPlugins(), "ignored": ignored,
		"search": searchPath(s.Settings), "dirs": s.Dirs, "playbooks": s.Playbooks,
		"basedir": append(slices.Clip(s.Playbooks), paths.Abs("."))[0],
	}
}
