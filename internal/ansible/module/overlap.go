package module

import "github.com/hrun-dev/hrun/internal/effect"

// Overlapping is implemented by tasks that several hosts may run on one machine at the same time,
// unless their claims conflict. Other changes of a machine are made one at a time.
type Overlapping interface {
	Overlaps() (claims []effect.Claim, ok bool)
}
