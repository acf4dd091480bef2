package runner

import "time"

// Hurry limits the pause between two attempts.
func (r *Runner) Hurry(most time.Duration) { r.timing.MaxPause = most }

// GiveUpUploadsAfter sets how long an upload through a shell may make no progress.
func (r *Runner) GiveUpUploadsAfter(limit time.Duration) { r.timing.UploadStall = limit }

// GiveUpOnScriptsAfter sets how long to wait for a script that cannot be killed.
func (r *Runner) GiveUpOnScriptsAfter(limit time.Duration) { r.timing.KillWait = limit }
