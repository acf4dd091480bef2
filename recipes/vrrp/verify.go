package vrrp

import "github.com/hrun-dev/hrun/recipes/internal/health"

// Verify configures the health checks of the recipe vrrp/verify.
type Verify = health.Parameters
