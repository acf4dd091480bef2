package module

import (
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// If is [hosttask.If].
func If(condition bool, s sh.Script) sh.Script { return hosttask.If(condition, s) }

// Needs is [hosttask.Needs].
func Needs(programs ...string) sh.Script { return hosttask.Needs(programs...) }
