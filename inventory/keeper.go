package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/input"
)

// keeper reads value sources and tracks the secrets that it has read. It is safe for
// concurrent use.
//
// Environment variables and files are read on every use, since they may be rotated.
// Command output and stored secrets are cached for one run. Prompted, piped and
// ansible-vault values are cached permanently.
type keeper struct {
	from    Sources
	longest int     // size limit for inventory files, in bytes
	secrets *learnt // shared with derived inventories
	used    *usage  // shared with derived inventories
	roster  *roster // for templates; nil for a standalone host

	loading   bool                              // the inventory is not complete yet
	confined  bool                              // reads nothing on the control node; see [Parse]
	runSecret func(name string) (string, error) // see [Run.Secret]

	*cache
}

// cache holds the values that were read. All views of an inventory share it.
type cache struct {
	mu      sync.Mutex
	answers map[string]*answer // by source

	vaults passwords // of ansible-vault
}

// passwords holds lazily loaded passwords.
type passwords struct {
	mu   sync.Mutex
	read bool
	all  []Password
	err  error
}

// answer is the result of reading a value.
type answer struct {
	over    chan struct{} // closed once the rest is set
	value   string
	err     error
	lasting bool // outlives the run
	aborted bool // the context of the run that read it has ended
}

func newKeeper(from Sources) *keeper {
	return &keeper{from: from, longest: input.Inventory, used: &usage{}, secrets: &learnt{isIn: map[Password]bool{}}, cache: &cache{answers: map[string]*answer{}}}
}

// keeper returns the inventory's keeper, or one with the zero [Sources] for a standalone
// host.
func (h Host) keeper() *keeper {
	if h.secrets == nil {
		return newKeeper(Sources{})
	}
	return h.secrets
}

// renewed returns a keeper for a derived inventory.
func (k *keeper) renewed() *keeper {
	made := &keeper{from: k.from, longest: k.longest, used: k.used, secrets: k.secrets, confined: k.confined, runSecret: k.runSecret, cache: &cache{}}
	k.vaults.mu.Lock()
	made.vaults.all, made.vaults.read = k.vaults.all, k.vaults.read && k.vaults.err == nil
	k.vaults.mu.Unlock()
	k.mu.Lock()
	defer k.mu.Unlock()
	made.answers = maps.Clone(k.answers)
	maps.DeleteFunc(made.answers, func(_ string, a *answer) bool { return !a.done() || a.passing() })
	return made
}

// expire drops the values that are cached for one run.
func (k *keeper) expire() {
	k.mu.Lock()
	maps.DeleteFunc(k.answers, func(_ string, a *answer) bool { return a.done() && a.passing() })
	k.mu.Unlock()
	k.vaults.mu.Lock()
	k.vaults.read = k.vaults.read && k.vaults.err == nil
	k.vaults.mu.Unlock()
}

func (a *answer) done() bool {
	select {
	case <-a.over:
		return true
	default:
		return false
	}
}

// passing reports whether a completed answer expires with the run.
func (a *answer) passing() bool { return !a.lasting || a.err != nil }

// context returns the run's context.
func (k *keeper) context() context.Context { return cmp.Or(k.from.Context, context.Background()) }

// lifetime returns the context that interrupts computation. One that has already ended
// does not: an inventory may outlive the context in which it was loaded.
func (k *keeper) lifetime() context.Context {
	if ctx := k.context(); ctx.Err() == nil || k.loading {
		return ctx
	}
	return context.Background()
}

// readFile reads an inventory or variables file.
func (k *keeper) readFile(path string) ([]byte, error) {
	if k.confined {
		return nil, errConfined
	}
	data, err := input.File(k.context(), path, k.longest)
	return input.Text(data), err
}

// once caches the result of read by key. Only callers with the same key wait for it.
// Errors are not cached, except for a failed prompt, which would otherwise repeat for
// each host.
func (k *keeper) once(key string, lasting bool, read func() (string, error)) (string, error) {
	k.mu.Lock()
	a, asked := k.answers[key]
	if !asked {
		a = &answer{over: make(chan struct{}), lasting: lasting}
		k.answers[key] = a
	}
	k.mu.Unlock()
	if asked {
		if !a.done() {
			select {
			case <-a.over:
			case <-k.context().Done():
				return "", context.Cause(k.context())
			}
		}
		if a.aborted { // that is not this run's error
			return k.once(key, lasting, read)
		}
		return a.value, a.err
	}
	a.err = errors.New("panic while reading the value")
	defer func() {
		if a.err != nil && !strings.HasPrefix(key, "prompt\x00") {
			a.aborted = k.context().Err() != nil
			k.mu.Lock()
			delete(k.answers, key)
			k.mu.Unlock()
		}
		close(a.over)
	}()
	a.value, a.err = read()
	k.know(a.value)
	return a.value, a.err
}

// vaultPasswords returns the ansible-vault passwords.
func (k *keeper) vaultPasswords() ([]Password, error) {
	k.vaults.mu.Lock()
	defer k.vaults.mu.Unlock()
	if !k.vaults.read && k.from.VaultPasswords != nil {
		k.vaults.all, k.vaults.err = k.from.VaultPasswords()
		for _, p := range k.vaults.all {
			k.know(string(p))
		}
	}
	k.vaults.read = true
	return k.vaults.all, k.vaults.err
}

// decrypt decrypts ansible-vault data. The values in a whole file are registered as
// secrets separately.
func (k *keeper) decrypt(text string) (string, error) {
	passwords, err := k.vaultPasswords()
	if err != nil {
		return "", err
	}
	return decryptVault(text, passwords)
}

// vaulted returns a single value that ansible-vault has encrypted.
func (k *keeper) vaulted(text string) (string, error) {
	return k.once("vault\x00"+text, true, func() (string, error) { return k.decrypt(text) })
}

// know registers a secret for masking.
func (k *keeper) know(secret string) { k.secrets.add(Password(secret)) }

func (k *keeper) all() []Password { return k.secrets.all() }

// learnt is a list of secrets.
type learnt struct {
	mu    sync.Mutex
	known []Password
	isIn  map[Password]bool
}

func (l *learnt) add(p Password) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p != "" && !l.isIn[p] {
		l.isIn[p] = true
		l.known = append(l.known, p)
	}
}

func (l *learnt) all() []Password {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.known)
}
