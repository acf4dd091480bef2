package cmderr

import "github.com/hrun-dev/hrun/cmd/internal/helptext"

// ExitCodes ends the help of the commands that have these exit codes.
const ExitCodes = helptext.ExitCodes
