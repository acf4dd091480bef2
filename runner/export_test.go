package runner

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
)

// Hurry limits the pause between two attempts.
func (o *Options) Hurry(most time.Duration) { o.timing.MaxPause = most }

// GiveUpUploadsAfter sets how long an upload through a shell may make no progress.
func (o *Options) GiveUpUploadsAfter(limit time.Duration) { o.timing.UploadStall = limit }

// GiveUpOnScriptsAfter sets how long to wait for a script that cannot be killed.
func (o *Options) GiveUpOnScriptsAfter(limit time.Duration) { o.timing.KillWait = limit }

// RebuildFor sets how long a recipe may be built again and again, unless that is set.
func (o *Options) RebuildFor(limit time.Duration) {
	o.timing.Rebuilds = cmp.Or(o.timing.Rebuilds, limit)
}

// RollbackDigests returns the digests of a play's rollbacks, by ID and title.
func RollbackDigests(play *recipes.Play) map[string]string {
	all := map[string]string{}
	for step, digests := range rollbackDigests(play.Stages, seal.Key{}) {
		if digests[0] != "" {
			all[step.ID+" "+step.Title] = digests[0]
		}
	}
	return all
}
