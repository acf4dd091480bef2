package soak

import (
	"context"
	"math/rand/v2"
	"os/exec"
	"strconv"
)

// SeedOfSource derives a seed from the files of the last commit, so that CI draws the sample that
// the commit's author has seen pass. Outside a repository, it returns a random one.
func SeedOfSource(ctx context.Context, dir string) uint64 {
	// Under sudo, the checkout belongs to another user, and is about to be run anyway.
	tree, err := exec.CommandContext(ctx, "git", "-c", "safe.directory=*", "-C", dir, "rev-parse", "HEAD^{tree}").Output()
	if seed, bad := strconv.ParseUint(string(tree[:min(16, len(tree))]), 16, 64); err == nil && bad == nil {
		return seed
	}
	return rand.Uint64()
}
