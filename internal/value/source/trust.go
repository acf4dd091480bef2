package source

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/value"
)

// Distrusts reports whether a template at some place must not run code on the control node. Whoever can tag a
// machine in a cloud can write one in a dynamic inventory.
func (r *Resolver) Distrusts(at value.Place) bool { return at.Generated && !r.Options.TrustDynamic }

// Untrusted returns the error for what such a template has tried to do.
func Untrusted(action string) error {
	return fmt.Errorf("a value from a dynamic inventory may not %s; if you trust everyone who can set its values, set HRUN_TRUST_DYNAMIC_INVENTORY=1", action)
}
