package sshx

import (
	"context"
	"sync"
)

// handshakeLimit is how many handshakes are under way with one sshd at first.
// It stays below the 10 at which sshd begins to refuse (MaxStartups in
// sshd_config(5)).
const handshakeLimit = 8

// handshakes bounds the handshakes that are under way, by sshd.
type handshakes struct {
	mu    sync.Mutex
	gates map[string]*gate
}

// gate limits concurrent handshakes. When sshd rejects one, the limit drops to the
// number of others in progress: MaxStartups may be lower than the default, or other
// clients may be logging in too.
type gate struct {
	mu      sync.Mutex
	limit   int
	passing int
	freed   chan struct{} // closed when a place may be free
}

// begin waits for a handshake slot on the sshd that key names. The caller must then
// call end, and report whether the sshd was overloaded.
func (h *handshakes) begin(ctx context.Context, key string) (end func(busy bool), err error) {
	h.mu.Lock()
	if h.gates == nil {
		h.gates = map[string]*gate{}
	}
	g := h.gates[key]
	if g == nil {
		g = &gate{limit: handshakeLimit, freed: make(chan struct{})}
		h.gates[key] = g
	}
	h.mu.Unlock()
	for {
		g.mu.Lock()
		if g.passing < g.limit {
			g.passing++
			g.mu.Unlock()
			return g.leave, nil
		}
		freed := g.freed
		g.mu.Unlock()
		select {
		case <-freed:
		case <-ctx.Done():
			return nil, causeOf(ctx, nil)
		}
	}
}

func (g *gate) leave(busy bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.passing--
	if busy {
		g.limit = max(1, min(g.limit, g.passing))
	}
	close(g.freed)
	g.freed = make(chan struct{})
}
