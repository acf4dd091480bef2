//go:build !linux

package filestamp

import "time"

// Now returns the present time.
func Now() time.Time { return time.Now() }
