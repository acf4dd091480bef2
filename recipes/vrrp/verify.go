package vrrp

import "github.com/hrun-dev/hrun/recipes/internal/cluster/health"

// Verify configures the health checks of the recipe vrrp/verify.
type Verify = health.Parameters
