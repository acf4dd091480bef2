package vars

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// factCache keeps facts between runs, in JSON files for each host. A fault of it is only a
// warning, since the facts can be gathered again.
type factCache struct {
	mu      sync.Mutex
	stored  map[string]*tree[any] // what each host's file holds, once it has been read
	flushed bool
	faults  []string // they wait for [Run.CacheFacts], because [Run.State] is called under locks
}

// cacheFiles returns the files of a host, and whether its facts are cached.
func (r *Run) cacheFiles(host string) (factFiles, bool) {
	c := r.config.Playbook.FactCache
	name := c.Prefix + host
	if !c.Enabled || c.Dir == "" || host == "" || !filepath.IsLocal(name) || strings.Contains(name, "/") {
		return factFiles{}, false
	}
	return factFiles{plain: filepath.Join(c.Dir, name), wrapped: filepath.Join(c.Dir, c.Prefix+"s1_"+host)}, true
}

// cached returns the state that a host starts the run with.
func (r *Run) cached(host string) State {
	files, cached := r.cacheFiles(host)
	if !cached || r.options.FlushCache {
		return State{}
	}
	r.cache.mu.Lock()
	defer r.cache.mu.Unlock()
	facts, read := r.cache.stored[host]
	if !read {
		found, err := files.read(r.options.Context, r.config.Playbook.FactCache.Timeout)
		if err != nil {
			r.cache.faults = append(r.cache.faults, fmt.Sprintf("the cached facts of %s are ignored: %v", host, err))
		}
		facts = State{}.WithFacts(found).facts
		r.cache.stored[host] = facts
	}
	return State{facts: facts}
}

// CacheFacts brings the fact cache in line with what a host has published, and warns of what
// is wrong with the cache. In check mode, it changes no file.
func (r *Run) CacheFacts(host string) {
	if _, cached := r.cacheFiles(host); !cached {
		return
	}
	writes := r.options.Check == nil || !r.options.Check()
	r.cache.mu.Lock()
	if writes && r.options.FlushCache && !r.cache.flushed {
		r.cache.flushed = true
		for _, name := range append([]any{"localhost"}, r.roster.Names()...) {
			r.writeCache(fmt.Sprint(name), nil)
		}
	}
	if s, published := r.states.get(host); writes && published && s.facts != r.cache.stored[host] {
		r.cache.stored[host] = s.facts
		r.writeCache(host, cacheable(s))
	}
	faults := r.cache.faults
	r.cache.faults = nil
	r.cache.mu.Unlock()
	for _, fault := range faults {
		r.warn(warning.FactCache.Label(fault))
	}
}

// cacheable returns the facts that a state leaves in the cache, or nil if it has none.
func cacheable(s State) *jinja.Dict {
	if s.facts == nil {
		return nil
	}
	all := &jinja.Dict{}
	for _, name := range s.facts.names(nil) {
		v, _ := s.facts.get(name)
		all.Set(name, v)
	}
	if s.Gathered() {
		all.Set("_ansible_facts_gathered", true) // Ansible's smart gathering looks for this
	}
	return all
}

// writeCache stores the facts of a host, or removes them if facts is nil. The caller holds the cache's lock.
func (r *Run) writeCache(host string, facts *jinja.Dict) {
	files, cached := r.cacheFiles(host)
	if !cached {
		return
	}
	err := files.write(context.WithoutCancel(r.options.Context), facts)
	if err != nil {
		r.cache.faults = append(r.cache.faults, fmt.Sprintf("the fact cache is not updated: %v", err))
	}
}
