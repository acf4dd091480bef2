package sshx

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/inventory"
)

// Check inspects the files used to log in to h and its bastions, and passes any
// problems to Warn. It does not connect, and always returns nil: only the host can
// tell whether a login succeeds.
func (d *Dialer) Check(h inventory.Host) error {
	route, err := d.route(h)
	if err != nil || d.Warn == nil || h.Connection.Kind != inventory.SSH {
		return nil // Dial tells the error
	}
	for _, h := range append(route, h) {
		d.warn(h.Connection)
	}
	return nil
}

// warnings are those that were given.
type warnings struct {
	mu    sync.Mutex
	given map[string]bool
}

// warn gives the warnings about the files that a connection uses. What cannot
// be read is left to Dial: it may still be made.
func (d *Dialer) warn(c inventory.Connection) {
	var all []string
	if files, err := knownHostsFiles(c); err == nil && c.HostKeys != inventory.Off && d.HostKeys == nil {
		all = d.known.warnings(files)
	}
	for _, file := range c.KeyFiles {
		k, err := d.keys.read(strings.TrimSuffix(file, ".pub"))
		if err != nil {
			continue
		}
		if e := k.lapsed(d.now()); e != nil {
			all = append(all, fmt.Sprintf("%v; its key is tried without it", e))
		}
	}
	d.warnings.mu.Lock()
	defer d.warnings.mu.Unlock()
	for _, warning := range all {
		if d.warnings.given[warning] {
			continue
		}
		if d.warnings.given == nil {
			d.warnings.given = map[string]bool{}
		}
		d.warnings.given[warning] = true
		d.Warn(warning)
	}
}

func (d *Dialer) now() time.Time {
	if d.Now != nil {
		return d.Now()
	}
	return time.Now()
}
