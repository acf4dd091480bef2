package files

import "github.com/hrun-dev/hrun/internal/hostrecord"

// After an undo, these tasks must not report a change that they would never have made. It might start work that is
// only meant for a new file.

var _ = [...]hostrecord.Ignorer{put{}, directory{}, existing{}}

func (p put) Ignores(a hostrecord.Aspect) bool     { return p.Keep && a != hostrecord.TypeAspect }
func (directory) Ignores(a hostrecord.Aspect) bool { return a == hostrecord.ContentAspect }
func (existing) Ignores(a hostrecord.Aspect) bool  { return a == hostrecord.ContentAspect }
