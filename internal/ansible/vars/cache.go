package vars

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/warning"
)

// factCache keeps facts between runs, in a JSON file for each host. A fault of it is only a
// warning, since the facts can be gathered again.
type factCache struct {
	mu      sync.Mutex
	stored  map[string]*tree[any] // what each host's file holds, once it has been read
	flushed bool
	faults  []string // they wait for [Run.CacheFacts], because [Run.State] is called under locks
}

// cacheFile returns the file of a host, or "" if its facts are not cached.
func (r *Run) cacheFile(host string) string {
	c := r.config.Playbook.FactCache
	if name := c.Prefix + host; c.Enabled && c.Dir != "" && host != "" && filepath.IsLocal(name) && !strings.Contains(name, "/") {
		return filepath.Join(c.Dir, name)
	}
	return ""
}

// cached returns the state that a host starts the run with.
func (r *Run) cached(host string) State {
	file := r.cacheFile(host)
	if file == "" || r.options.FlushCache {
		return State{}
	}
	r.cache.mu.Lock()
	defer r.cache.mu.Unlock()
	facts, read := r.cache.stored[host]
	if !read {
		found, err := r.readFacts(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			r.cache.faults = append(r.cache.faults, fmt.Sprintf("the cached facts of %s are ignored: %v", host, err))
		}
		facts = State{}.WithFacts(found).facts
		r.cache.stored[host] = facts
	}
	return State{facts: facts}
}

// readFacts returns the facts in a file, or nil if they have expired.
func (r *Run) readFacts(file string) (*jinja.Dict, error) {
	info, err := os.Stat(file)
	if timeout := r.config.Playbook.FactCache.Timeout; err != nil || timeout > 0 && time.Since(info.ModTime()) > timeout {
		return nil, err
	}
	content, err := input.File(r.options.Context, file, input.Inventory)
	if err != nil {
		return nil, err
	}
	parsed, _ := jinja.FromJSON(string(content))
	facts, ok := parsed.(*jinja.Dict)
	if !ok {
		return nil, fmt.Errorf("%s does not hold a JSON object", file)
	}
	return facts, nil
}

// CacheFacts brings the fact cache in line with what a host has published, and warns of what
// is wrong with the cache. In check mode, it changes no file.
func (r *Run) CacheFacts(host string) {
	file := r.cacheFile(host)
	if file == "" {
		return
	}
	writes := r.options.Check == nil || !r.options.Check()
	r.cache.mu.Lock()
	if writes && r.options.FlushCache && !r.cache.flushed {
		r.cache.flushed = true
		for _, name := range append([]any{"localhost"}, r.roster.Names()...) {
			if other := r.cacheFile(fmt.Sprint(name)); other != "" {
				r.cache.write(other, nil)
			}
		}
	}
	if s, published := r.states.get(host); writes && published && s.facts != r.cache.stored[host] {
		r.cache.stored[host] = s.facts
		r.cache.write(file, s.facts)
	}
	faults := r.cache.faults
	r.cache.faults = nil
	r.cache.mu.Unlock()
	for _, fault := range faults {
		r.warn(warning.FactCache.Label(fault))
	}
}

// write replaces a file, or removes it if there are no facts.
func (c *factCache) write(file string, facts *tree[any]) {
	var err error
	if facts != nil {
		err = writeFacts(file, facts)
	} else if err = os.Remove(file); errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err != nil {
		c.faults = append(c.faults, fmt.Sprintf("the fact cache is not updated: %v", err))
	}
}

// writeFacts writes a file that only its owner can read, since set_fact may cache a secret.
func writeFacts(file string, facts *tree[any]) error {
	all := &jinja.Dict{}
	for _, name := range facts.names(nil) {
		v, _ := facts.get(name)
		all.Set(name, v)
	}
	text, err := jinja.ToJSON(all)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(file), ".facts")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.WriteString(text + "\n")
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), file)
}
