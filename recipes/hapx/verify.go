package hapx

import "github.com/hrun-dev/hrun/recipes/internal/health"

// Verify configures the health checks of the recipe hapx/verify.
type Verify = health.Parameters
