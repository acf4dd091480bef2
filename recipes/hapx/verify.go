package hapx

import "github.com/hrun-dev/hrun/recipes/internal/cluster/health"

// Verify configures the health checks of the recipe hapx/verify.
type Verify = health.Parameters
