package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestSynchronization(t *testing.T) {
	for _, c := range []struct {
		build, after  string
		usesUp, waits bool
	}{
		{after: `once.Do(func() { h.Do(task) })`, usesUp: true},
		{after: `if s.first() { h.Do(task) }`, usesUp: true},
		{after: `h.Do(<-s.queue)`, usesUp: true},
		{build: `var once sync.Once`, after: `once.Do(func() { h.Do(task) })`},
		{after: `h.Do(until(time.Now().Add(wait)))`},
		{build: `once := new(sync.Once)`, after: `once.Do(func() { h.Do(task) })`},
		{build: `once := s.once`, after: `once.Do(func() { h.Do(task) })`, usesUp: true},
		{after: `query.Add("a", "b"); h.Do(task)`},
		{after: `install(h)`},
		{build: `s.mu.Lock(); defer s.mu.Unlock()`, after: `s.mu.Lock()`, waits: true},
		{build: `s.turn <- 1; defer func() { <-s.turn }()`, after: `s.turn <- 1`, waits: true},
		{build: `s.mu.Lock(); s.mu.Unlock()`, after: `s.mu.Lock()`},
		{build: `s.other.Lock()`, after: `s.mu.Lock()`},
	} {
		source := "package p; func (s *S) Build(p *Play) { " + c.build + "; h.After(step, func(h *Host, r Result) {" + c.after + "}) };" +
			"func (s *S) first() bool { return s.count.Add(1) == 1 }; func install(on *Host) { on.Do(task) }"
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if !got.Known() || got.UsesUp != c.usesUp || got.Waits != c.waits {
			t.Errorf("%s; %s: UsesUp is %v, and Waits is %v", c.build, c.after, got.UsesUp, got.Waits)
		}
	}
}
