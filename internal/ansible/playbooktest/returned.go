package playbooktest

import (
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/runner/report"
)

// Returned runs the cases with hrun, and returns the keys in the results of the successful
// calls, by module. It has "a.b" for a key of the mapping a, or of a mapping in the list a.
func Returned(t *testing.T, cases []Case) map[string]map[string]bool {
	var mu sync.Mutex
	all := map[string]map[string]bool{}
	t.Run("cases", func(t *testing.T) {
		each(t, cases, nil, func(t *testing.T, c Case, cs *containers) {
			w := cs.workspace(t, c, "hrun", "")
			ctx := observe.With(t.Context(), &keyCollector{mu: &mu, keys: all, running: map[string]string{}})
			for i := range c.runs() {
				w.startRun(t, i+1)
				_, _ = w.client(t, new([]report.Event)).Apply(ctx, w.recipe(t)) // some are meant to fail
			}
		})
	})
	return all
}

type keyCollector struct {
	observe.Nothing
	mu      *sync.Mutex
	keys    map[string]map[string]bool
	running map[string]string // the module of each host
}

func (c *keyCollector) Start(t observe.Task) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running[t.Host] = t.Module
}

func (c *keyCollector) Item(host string, r observe.Result) { c.Result(host, r) }

func (c *keyCollector) Result(host string, r observe.Result) {
	if r.Skipped || r.Values["failed"] == true || r.Values["failed_when_suppressed_exception"] != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	module := c.running[host]
	if c.keys[module] == nil {
		c.keys[module] = map[string]bool{}
	}
	for key, v := range r.Values {
		if key == r.Values["ansible_loop_var"] || key == r.Values["ansible_index_var"] {
			continue
		}
		c.keys[module][key] = true
		if items, _ := v.([]any); len(items) > 0 {
			v = items[0]
		}
		inner, _ := v.(map[string]any)
		for name := range inner {
			c.keys[module][key+"."+name] = true
		}
	}
}
