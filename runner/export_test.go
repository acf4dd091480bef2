package runner

import "time"

// Hurry limits the pause between two attempts.
func (o *Options) Hurry(most time.Duration) { o.timing.MaxPause = most }

// GiveUpUploadsAfter sets how long an upload through a shell may make no progress.
func (o *Options) GiveUpUploadsAfter(limit time.Duration) { o.timing.UploadStall = limit }

// GiveUpOnScriptsAfter sets how long to wait for a script that cannot be killed.
func (o *Options) GiveUpOnScriptsAfter(limit time.Duration) { o.timing.KillWait = limit }
