// Package python is the bridge's Python on the control node: a server that imports ansible-core once, and
// forks a worker for each conversation. The script is in the same directory; main.py lists its parts.
package python

import (
	"context"
	"errors"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
)

// Process starts a server when that is first needed, and again if it has died. Set its fields before the
// first use. It is safe for concurrent use.
type Process struct {
	Settings Settings
	Core     func() (*ansiblecore.Installation, error)

	// Started gets the function that ends each server. Without that call, the server ends with hrun.
	// It may be nil.
	Started func(stop func())

	// Earlier may have a server already, such as the one that has run the inventory's vars plugins. If
	// that has the same settings, it is taken over. It may be nil.
	Earlier *Process

	// Warn gets a labeled warning about the installed release. It may be nil.
	Warn func(string)

	trying   sync.Mutex
	verdicts map[Part]error // see [Process.Try]

	mu           sync.Mutex
	firstScratch string // of the first server, which has the callbacks; see ara.py
	server       *server
	lent         bool // another process has taken over the server, and ends it
}

// Preparation tells the server what a worker will be asked for.
type Preparation struct {
	Op          string   `json:"op"`
	Name        string   `json:"name"`
	Collections []string `json:"collections"`
	Owners      []string `json:"owners"`
	Playbooks   []string `json:"playbooks"`
}

// Fork returns a new worker.
func (p *Process) Fork(ctx context.Context, prepared Preparation) (*Worker, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.server == nil && p.Earlier != nil && p.Settings.same(p.Earlier.Settings) {
		p.use(p.Earlier.handOver())
	}
	if p.server != nil && p.server.retired.Load() {
		p.server.control.Close() // it ends once its workers have
		p.server = nil
	}
	if p.server != nil {
		w, err := p.server.fork(prepared)
		if !errors.Is(err, errGone) {
			return w, err
		}
		p.server.stop()
		p.server = nil
	}
	core, err := p.Core()
	if err != nil {
		return nil, err
	}
	s, err := start(ctx, core, p.Settings.Config, p.firstScratch, p.Settings.environment())
	if err != nil {
		return nil, err
	}
	p.warnIfUntested(s.release)
	p.use(s)
	return s.fork(prepared)
}

func (p *Process) use(s *server) {
	p.server = s
	p.lent = false
	if s != nil && p.firstScratch == "" {
		p.firstScratch = s.scratch
	}
	if s != nil && p.Started != nil {
		p.Started(s.stop)
	}
}

// handOver returns the server for another process to end, or nil. This one may still use it until then.
func (p *Process) handOver() *server {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lent || p.server == nil {
		return nil
	}
	p.lent = true
	return p.server
}

// Stop ends the server and its workers, unless another process has taken it over.
func (p *Process) Stop() {
	s := p.handOver()
	if s != nil {
		s.stop()
	}
}
