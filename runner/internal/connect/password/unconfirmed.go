package password

import (
	"context"
	"os"
	"strings"
	"sync"
)

// Unconfirmed has the known_hosts entries that a run has added without asking. Their machines get no
// password, whichever SSH client finds the entry later. The zero value is empty, and nil stays so.
type Unconfirmed struct {
	mu      sync.Mutex
	entries map[string]map[string]error // by name and file
}

type unconfirmedKey struct{}

// WithUnconfirmed returns a context that hands the entries to a transport.
func WithUnconfirmed(ctx context.Context, u *Unconfirmed) context.Context {
	return context.WithValue(ctx, unconfirmedKey{}, u)
}

// UnconfirmedOf returns the entries of [WithUnconfirmed], or nil.
func UnconfirmedOf(ctx context.Context) *Unconfirmed {
	u, _ := ctx.Value(unconfirmedKey{}).(*Unconfirmed)
	return u
}

// Add notes an entry before it is written.
func (u *Unconfirmed) Add(name, file string, refusal error) {
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	name = strings.ToLower(name)
	if u.entries == nil {
		u.entries = map[string]map[string]error{}
	}
	if u.entries[name] == nil {
		u.entries[name] = map[string]error{}
	}
	u.entries[name][file] = refusal
}

// Refusal returns the error of an entry that one of the files may have, or nil.
func (u *Unconfirmed) Refusal(name string, files ...string) error {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	for file, refusal := range u.entries[strings.ToLower(name)] {
		if mayBeAmong(file, files) {
			return refusal
		}
	}
	return nil
}

// mayBeAmong is true unless the files are seen to differ, since ssh does not always tell their exact paths.
func mayBeAmong(file string, files []string) bool {
	written, err := os.Stat(file)
	if err != nil {
		return true
	}
	differs := false
	for _, other := range files {
		read, err := os.Stat(other)
		if err != nil {
			continue
		}
		if os.SameFile(written, read) {
			return true
		}
		differs = true
	}
	return !differs
}
