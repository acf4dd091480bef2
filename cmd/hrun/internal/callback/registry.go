package callback

import "sync"

// registry passes the secrets that callbacks register to each build of the playbooks. The one that runs may
// be made after the callbacks have been loaded.
type registry struct {
	mu      sync.Mutex
	secrets []string
	builds  []func(secret string)
}

func (r *registry) addBuild(register func(secret string)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.builds = append(r.builds, register)
	for _, secret := range r.secrets {
		register(secret)
	}
}

func (r *registry) addSecret(secret string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secrets = append(r.secrets, secret)
	for _, register := range r.builds {
		register(secret)
	}
}
