// Package vars holds the variables of a playbook run, and evaluates templates against them.
//
// A [Run] is what all hosts share, a [State] what the tasks so far have set for one host, and
// a [Scope] what the playbook declares around one task. A [View] joins the three.
//
// Only text that an author wrote is a template. Facts, results and what lookups return are
// final values, and are never evaluated.
package vars

import (
	"cmp"
	"context"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
)

// Options configure a run. Only the inventory is required.
type Options struct {
	Context   context.Context
	Inventory *inventory.Inventory
	Localhost inventory.Host // the implicit one

	FlushCache      bool        // the facts of earlier runs are dropped
	Legacy          bool        // templates have the values of Ansible 2.18
	ListDifferences bool        // warn of each expression whose value depends on Legacy
	Check           func() bool // whether lookups must not change the control node; may be nil

	// Visible returns why hostvars cannot show a host, and Creatable why a lookup cannot store a
	// new password. Both may be nil.
	Visible   func(host string) error
	Creatable func() error

	// Verifier returns what compares files with those of the client of a distributed run. It may be
	// nil, or return nil.
	Verifier func() (*checkout.Verifier, error)

	// ControlNode is what views read through, and Selected reports whether the run's limit includes a
	// host. That may be nil unless the reader has a guard.
	ControlNode controlnode.Reader
	Selected    func(host string) bool

	// Acted is called after a lookup that may have changed the control node or a host. It may be nil.
	Acted func()

	Bridge *bridge.Bridge // runs plugins in Python; may be nil

	Warn    func(string)              // gets each warning once
	Conceal func(string)              // gets each secret before it is used
	Infer   func(string, secret.Kind) // gets those that are not declared instead; may be nil
}

// Run is what all hosts of a run share. It is safe for concurrent use.
type Run struct {
	options    Options
	roster     roster.Roster[inventory.Host]
	resolver   source.Resolver
	config     ansiblecfg.Defaults
	configFile string
	settings   []string // the connection variables
	python     func() string
	secrets    secrets
	vaulted    jinja.Vaulted
	gaps       gaps
	cache      factCache
	analysis   *Analysis // nil in a real run
	inferred   inferred
	generated  table[string, bool] // the passwords that lookups have made
	sliced     secrets             // see [Run.noteSlice]
	wordUses   table[wordUse, bool]
	hosts      hostNames

	states    table[string, State]
	written   table[string, fileState] // the files as the lookups of Go roles have written them
	warned    table[string, bool]
	decrypted table[string, bool]            // the text of each !vault value that has been read
	marks     table[string, *atomic.Uint32]  // see [Run.Mark]
	suspects  table[string, secret.Evidence] // see [Run.Suspect]
	private   table[string, bool]            // see [Run.suggestsSecret]
	authored  table[string, bool]            // texts in loops and arguments that hold nothing from a host
	templates table[templateKey, parsed]
	planTime  planTime
	constants table[identity, any] // nil for a collection that needs evaluation
	printed   table[keeper, map[any]bool]
	files     table[string, document]
	logins    table[loginKey, Login]
	answers   table[string, func() ([]any, error)] // of the lookups in connection variables
}

// New starts a run.
func New(o Options) *Run {
	r := &Run{options: o, roster: roster.Unwrap(o.Inventory.Roster(o.Localhost))}
	r.resolver, r.settings = *r.roster.Resolver(), r.roster.Settings()
	r.options.Context = cmp.Or(o.Context, r.resolver.Context())
	r.configFile, r.config = r.roster.Config()
	r.secrets.tell, r.cache.stored = r.tell, map[string]*tree[any]{}
	r.inferred.tell, r.inferred.public = r.tell, r.isHostOrGroup
	r.inferred.isSlice = r.holdsSlice
	r.sliced.tell = func(string, secret.Kind) {}
	r.python = sync.OnceValue(func() string {
		path, _ := exec.LookPath("python3")
		return cmp.Or(path, "/usr/bin/python3")
	})
	return r
}

func (r *Run) warn(warning string) {
	if r.options.Warn != nil && r.warned.add(warning, true) {
		r.options.Warn(warning)
	}
}

// Confined reports whether the inventory has no access to the control node.
func (r *Run) Confined() bool { return r.resolver.Confined }

// Match returns the hosts of a pattern, in Ansible's order. It warns of a part that names
// nothing.
func (r *Run) Match(pattern string) ([]string, error) {
	hosts, unmatched, err := r.roster.Match(pattern)
	for _, part := range unmatched {
		r.warn(warning.NoMatch.Labelf("the pattern %q matches no host, and is ignored", part))
	}
	return hosts, err
}

// MatchQuietly is like [Run.Match], but returns the parts that name nothing.
func (r *Run) MatchQuietly(pattern string) (hosts, unmatched []string, err error) {
	return r.roster.Match(pattern)
}

// Host returns a host of the inventory, one that was added, the implicit localhost, or else
// a host without groups.
func (r *Run) Host(name string) inventory.Host {
	h, _ := r.roster.Host(name)
	return *h
}

// AddHost adds a host, or gives groups and final values to one that exists.
func (r *Run) AddHost(name string, groups []string, vars *jinja.Dict) (changed bool, err error) {
	own := value.Layer(Written(cmp.Or(vars, &jinja.Dict{})).Pairs)
	for _, e := range own {
		if err := pending(e.Value); err != nil && strings.HasPrefix(e.Key, "ansible_") {
			return false, err
		}
	}
	return r.roster.Add(name, groups, own)
}

// GroupBy adds a host to a group, and that group to its parents.
func (r *Run) GroupBy(host, group string, parents []string) (changed bool, err error) {
	return r.roster.Group(host, group, parents)
}

// RefreshInventory reads the inventory again, and keeps what tasks have added to it.
func (r *Run) RefreshInventory() error { return r.roster.Reload() }

// State returns what a host has last published, or else its cached facts.
func (r *Run) State(host string) State {
	if r.analysis != nil {
		r.analysis.update(host)
	}
	if s, ok := r.states.get(host); ok {
		return s
	}
	return r.cached(host)
}

// Publish sets what hostvars shows of a host.
func (r *Run) Publish(host string, s State) { r.states.set(host, s) }

// Continue takes over what the tasks of another run have set, for the hosts that have nothing yet.
func (r *Run) Continue(earlier *Run) {
	r.states.addAll(&earlier.states)
	r.marks.addAll(&earlier.marks)
	r.suspects.addAll(&earlier.suspects)
	for _, line := range earlier.inferred.all() {
		r.inferred.add(line, InferredKind(!earlier.inferred.isPrintable(line)))
	}
}

// Forget drops what tasks have set.
func (r *Run) Forget() { r.states.all.Clear() }

// table is a map that is safe for concurrent use. The zero value is empty.
type table[K comparable, V any] struct{ all sync.Map }

func (t *table[K, V]) get(key K) (V, bool) {
	stored, ok := t.all.Load(key)
	v, _ := stored.(V)
	return v, ok
}

func (t *table[K, V]) set(key K, v V) { t.all.Store(key, v) }

func (t *table[K, V]) addAll(other *table[K, V]) {
	for key, v := range other.all.Range {
		t.all.LoadOrStore(key, v)
	}
}

// add sets a key unless it is set, and reports whether it was new.
func (t *table[K, V]) add(key K, v V) bool {
	_, loaded := t.all.LoadOrStore(key, v)
	return !loaded
}
