package gitrepo

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Command returns a git command that goes by its arguments alone to find the repository. A hook inherits variables
// such as GIT_DIR, with which git would answer for the hook's repository in any directory.
func Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), isForOneRepository)
	return cmd
}

// isForOneRepository takes an entry of the environment. The names are those of "git rev-parse --local-env-vars",
// except the two that pass settings such as safe.directory.
func isForOneRepository(entry string) bool {
	name, _, _ := strings.Cut(entry, "=")
	switch name {
	case "GIT_DIR", "GIT_COMMON_DIR", "GIT_WORK_TREE", "GIT_IMPLICIT_WORK_TREE", "GIT_PREFIX", "GIT_INTERNAL_SUPER_PREFIX",
		"GIT_INDEX_FILE", "GIT_CONFIG", "GIT_OBJECT_DIRECTORY", "GIT_ALTERNATE_OBJECT_DIRECTORIES",
		"GIT_SHALLOW_FILE", "GIT_GRAFT_FILE", "GIT_REPLACE_REF_BASE", "GIT_NO_REPLACE_OBJECTS":
		return true
	}
	return false
}
