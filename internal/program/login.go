package program

import "github.com/hrun-dev/hrun/inventory"

// Login says that the scripts of a step get what a new login would give them, such as the host's
// umask, in place of hrun's own settings.
type Login struct {
	// Become, if enabled, is how the login user becomes [Step.User]. The scripts then run in a
	// shell of their own.
	Become inventory.Become

	// MayUseSu means that su may stand in for a method that the host lacks, since the login user
	// is probably root.
	MayUseSu bool

	// RootHome means that HOME is root's, even if sudo has kept the login user's in the shell.
	RootHome bool
}
