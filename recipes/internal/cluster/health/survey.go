package health

import (
	"time"

	"github.com/hrun-dev/hrun/recipes"
)

// Patience is the timeout of a check's script, so that a hung mount or daemon
// cannot hide other findings. It is generous even for a slow machine.
const Patience = 2 * time.Minute

// Survey makes stages read-only, and gives a timeout to each task that has none.
func Survey(stages []*recipes.Stage) {
	for _, s := range stages {
		s.SetReadOnly(true)
		for _, h := range s.Hosts {
			for i := range h.Work {
				if limits := &h.Work[i].Limits; limits.Timeout == 0 {
					limits.Timeout = Patience
				}
			}
		}
	}
}
