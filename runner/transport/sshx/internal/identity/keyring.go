package identity

import (
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshfile"
)

// Keyring keeps the keys that were read until their files change: a run needs
// the same ones for every host, and to read an RSA key takes milliseconds.
type Keyring struct {
	mu   sync.Mutex
	keys map[string]stampedKey // by file
}

type stampedKey struct {
	stamp string
	key   *Key
}

// defaultKeys are files that ssh(1) looks for, the likeliest first. Those of
// security keys are left out: only the agent can sign with them.
func defaultKeys() []string { return []string{"id_ed25519", "id_ecdsa", "id_rsa"} }

// Named returns the keys of the files that can be read, and the errors of the others.
func (r *Keyring) Named(files []string) (keys []*Key, skipped []error) {
	for _, file := range files {
		k, err := r.Read(strings.TrimSuffix(file, ".pub"))
		if err != nil {
			skipped = append(skipped, err)
			continue
		}
		keys = append(keys, k)
	}
	return keys, skipped
}

// Default returns the default keys, of which any may be missing or useless.
func (r *Keyring) Default() []*Key {
	home, err := os.UserHomeDir()
	if err != nil {
		return nil // without a home there are no default keys
	}
	var keys []*Key
	for _, name := range defaultKeys() {
		if k, err := r.Read(filepath.Join(home, ".ssh", name)); err == nil {
			keys = append(keys, k)
		}
	}
	return keys
}

// Read returns one key.
func (r *Keyring) Read(file string) (*Key, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, stamp, err := sshfile.Inspect([]string{file, file + ".pub", file + "-cert.pub"})
	if err != nil {
		return nil, err
	}
	if kept, ok := r.keys[file]; ok && kept.stamp == stamp {
		return kept.key, nil
	}
	k, err := readKey(file)
	if err != nil {
		return nil, err
	}
	if r.keys == nil {
		r.keys = map[string]stampedKey{}
	}
	r.keys[file] = stampedKey{stamp, k}
	return k, nil
}
