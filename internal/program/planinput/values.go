package planinput

import (
	"maps"
	"strings"
	"sync"
)

// Clock starts the key of a value that comes from the clock, and so is not a secret.
const Clock = "clock"

// Values are the readings of the clock and the random values of a plan's check. Its run gets them again,
// or it would never do what the plan shows. The zero value is idle, and so is nil. It is safe for
// concurrent use.
type Values struct {
	mu   sync.Mutex
	mode mode
	all  map[string][]byte

	withdrawn map[string]bool
}

type mode int

const (
	idle mode = iota
	recording
	replaying
)

// Record discards earlier values, for the check that makes a plan.
func (v *Values) Record() { v.set(recording, map[string][]byte{}) }

// Replay starts to hand out the values of a plan. Nil stands for those that were last recorded.
func (v *Values) Replay(all map[string][]byte) { v.set(replaying, all) }

// Rest ends recording or replaying.
func (v *Values) Rest() { v.set(idle, nil) }

func (v *Values) set(m mode, all map[string][]byte) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.withdrawn = map[string]bool{}
	v.mode = m
	if all != nil {
		v.all = all
	}
}

// Active reports whether values are recorded or replayed.
func (v *Values) Active() bool {
	if v == nil {
		return false
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.mode != idle
}

// Get returns the value under a key. If there is none, it calls compute, which returns nil for a failure.
func (v *Values) Get(key string, compute func() []byte) (value []byte, repeated bool) {
	v.mu.Lock()
	value, repeated = v.all[key]
	v.mu.Unlock()
	if repeated {
		return value, true
	}
	value = compute() // which may ask for other values
	v.mu.Lock()
	defer v.mu.Unlock()
	if first, raced := v.all[key]; raced {
		return first, true
	} else if v.mode == recording && value != nil {
		v.all[key] = value
	}
	return value, false
}

// Withdraw says that the plan has nothing definite that a task has made of its values. Checks still repeat
// them, so that they can be compared, but the run has no use for them. The values must be active.
func (v *Values) Withdraw(task string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.withdrawn[task] = true
}

// IsWithdrawn reports whether Withdraw was called for a task since recording or replaying has begun.
func (v *Values) IsWithdrawn(task string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.withdrawn[task]
}

// Recorded returns the values by their keys, or only those of the clock.
func (v *Values) Recorded(onlyClock bool) map[string][]byte {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := maps.Clone(v.all)
	maps.DeleteFunc(all, func(key string, _ []byte) bool { return onlyClock && !strings.HasPrefix(key, Clock) })
	return all
}
