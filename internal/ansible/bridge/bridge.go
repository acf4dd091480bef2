// Package bridge runs the plugins that hrun does not implement. Modules that are programs of
// their own run directly (standalone.go). Everything else runs in the user's ansible-core,
// through package python.
//
// One server process serves a run. It imports ansible-core once, and forks a worker for each
// action plugin and lookup; workers for filters, tests and plain modules are reused. A worker gets
// values that are already evaluated, asks for the variables that it reads, and reaches the host
// only through the task's [module.Call] (relay.go). There, Python modules are forks of one process
// too (resident.go).
package bridge

import (
	"context"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
)

// Bridge is the bridge of one run. It starts ansible-core when that is first needed, and again
// if it has died. It is safe for concurrent use.
type Bridge struct {
	*plugins.Index

	// Limit returns how long a plugin may work on the control node without a message, unless
	// its task has a timeout. 0 means no limit. Set it before the first use.
	Limit func() time.Duration

	Python *python.Process

	codec codec

	mu   sync.Mutex
	idle map[pool][]*worker

	fleet   fleet
	pythons sync.Map // the interpreters that Ansible has discovered, by [Target]
	plain   sync.Map // whether a module has no action plugin; see [Bridge.isPlain]
	editors sync.Map // by the path of a module; see [Bridge.editsByDefault]
	styles  sync.Map // of modules, by path
	own     sync.Map // see [Bridge.Overrides]
}

// New returns a bridge that has started nothing. Config is the path of ansible.cfg, or "".
// Started gets the function that ends each process that the bridge starts. Without that call,
// the process ends with this one.
func New(index *plugins.Index, config string, started func(stop func())) *Bridge {
	settings := python.Settings{Config: config, CollectionsPath: index.CollectionsPath(), SearchPaths: map[string][]string{}}
	for _, k := range plugins.Kinds() {
		settings.SearchPaths[k.Dir()] = index.SearchPath(k)
	}
	core := func() (*ansiblecore.Installation, error) { return index.Core() }
	return &Bridge{
		Index: index, Limit: func() time.Duration { return 0 }, Python: &python.Process{Settings: settings, Core: core, Started: started},
		codec: newCodec(), idle: map[pool][]*worker{},
	}
}

// Scope is what a plugin can reach on the control node.
type Scope interface {
	// Variable returns a final value, and whether it is defined. The path is a name, or leads
	// to one through a mapping such as hostvars.
	Variable(path []string) (any, bool, error)

	// Names returns the keys at such a path. The empty one has all variables.
	Names(path []string) ([]string, error)

	Decrypt(vaultText string) (string, error)
	SearchPath() []string // absolute directories, nearest first; the last is the playbook's
	Warn(warning string)
	Mask(secret string) // gets what a plugin has registered as secret
}

type preparation = python.Preparation

// fork returns a new worker.
func (b *Bridge) fork(ctx context.Context, p preparation) (*worker, error) {
	part := python.Templates
	if p.Op == "task" {
		part = python.Tasks
	}
	err := b.Python.Try(ctx, part)
	if err != nil {
		return nil, unusable(ctx, err)
	}
	p.Owners, p.Playbooks = b.Owners()
	conn, err := b.Python.Fork(ctx, p)
	if err != nil {
		return nil, unusable(ctx, err)
	}
	return &worker{codec: b.codec, conn: conn, owners: len(p.Owners)}, nil
}

// A pool has the idle workers for one kind of request.
type pool int

const (
	forFilters pool = iota // and tests
	forModules             // these have run no code but that of ansible-core
)

// borrow returns an idle worker that knows the current playbooks and roles, or a new one.
func (b *Bridge) borrow(ctx context.Context, from pool, p preparation) (*worker, error) {
	w := b.takeIdle(from)
	if w == nil {
		return b.fork(ctx, p)
	}
	return w, nil
}

// takeIdle is like borrow, but returns nil in place of a new worker.
func (b *Bridge) takeIdle(from pool) *worker {
	owners, _ := b.Owners()
	b.mu.Lock()
	defer b.mu.Unlock()
	for idle := b.idle[from]; len(idle) > 0; idle = b.idle[from] {
		w := idle[len(idle)-1]
		b.idle[from] = idle[:len(idle)-1]
		if w.owners == len(owners) && w.conn.Usable() {
			return w
		}
		w.close()
	}
	return nil
}

// maxIdle is how many workers wait in a pool. Each takes some megabytes.
const maxIdle = 8

// giveBack keeps a worker for the next request, if it can be used again.
func (b *Bridge) giveBack(to pool, w *worker) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if w.spent || !w.conn.Usable() || len(b.idle[to]) == maxIdle {
		w.close()
	} else {
		b.idle[to] = append(b.idle[to], w)
	}
}
