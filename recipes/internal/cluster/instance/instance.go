// Package instance names a cluster and its nodes, and keeps several clusters in one
// inventory apart.
package instance

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Qualify returns the name of an instance's variable or secret. The unnamed
// instance uses the base name.
func Qualify(base, instance string) string {
	if instance == "" {
		return base
	}
	return base + "_" + instance
}

var valid = lazyregexp.New(`^[a-z0-9_]*$`)

// CheckName rejects a name that cannot be part of a variable's name.
func CheckName(instance string) error {
	if !valid().MatchString(instance) {
		return fmt.Errorf("instance %q: use only lowercase letters, digits and underscores", instance)
	}
	return nil
}
