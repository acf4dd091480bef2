//go:build lab

package cluster_test

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// watching looks at both nodes several times a second for the address, while clients ask
// it from the arbiter's machine.
type watching struct {
	clients *labtest.Clients
	stop    context.CancelFunc
	done    sync.WaitGroup

	held   []string // who held it, each change once: node names with blanks between
	widest time.Duration
}

func (c *cluster) watch(t *testing.T) *watching {
	t.Helper()
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	w := &watching{stop: stop, clients: c.Watch(t, arbiter, "http://admin:admin@"+vip+":32700/", time.Second)}
	w.done.Go(func() {
		for last := time.Now(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			now := time.Now()
			w.widest, last = max(w.widest, now.Sub(last)), now
			if who := c.holders(); len(w.held) == 0 || w.held[len(w.held)-1] != who {
				w.held = append(w.held, who)
			}
		}
	})
	t.Cleanup(stop)
	return w
}

// holders looks from this machine, so that a node that is cut off is seen too.
func (c *cluster) holders() string {
	var who []string
	for _, node := range []string{first, second} {
		addresses, err := c.Addresses(node)
		if err != nil {
			return "nobody knows: " + err.Error()
		}
		if slices.ContainsFunc(addresses, func(a netip.Prefix) bool { return a.Addr().String() == vip }) {
			who = append(who, node)
		}
	}
	return strings.Join(who, " ")
}

// end returns who held the address, in turn, and for how long it did not answer.
func (w *watching) end(t *testing.T) (held []string, outage time.Duration) {
	t.Helper()
	w.stop()
	w.done.Wait()
	seen := w.clients.End(t)
	if w.widest > 2*time.Second {
		t.Errorf("nobody has looked at the nodes for %v", w.widest)
	}
	for _, who := range w.held {
		if strings.Contains(who, " ") {
			t.Errorf("two nodes held the address: %q", w.held)
		}
	}
	t.Logf("held by %q, clients have seen %+v", w.held, seen)
	return w.held, seen.Longest
}

// stayed expects that the address was where it is, and answered.
func (w *watching) stayed(t *testing.T) {
	t.Helper()
	held, outage := w.end(t)
	if len(held) != 1 || outage > 2*time.Second {
		t.Errorf("the address has moved, or did not answer for %v: %q", outage, held)
	}
}

// other returns the node that is not the given one.
func other(node string) string {
	if node == first {
		return second
	}
	return first
}
