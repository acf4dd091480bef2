package program

import (
	"github.com/hrun-dev/hrun/tasks/sh"
)

// This file serves Go roles that a playbook calls. Their steps become tasks of its play.

// PlaybookHandler is the action of a handler that the playbook defines.
type PlaybookHandler struct{}

// Do fails, because only the playbook knows the work.
func (PlaybookHandler) Do() sh.Script {
	return "echo 'this handler belongs to a playbook' >&2; exit 1"
}

// Paid is empty.
func (PlaybookHandler) Paid() sh.Script { return "" }

// StepTags has the tags of each call that has added a step.
type StepTags map[*Step][][]string

// CompiledRole is a Go role that is part of the program.
type CompiledRole struct {
	Dir     string     // absolute, without symbolic links
	Package string     // its import path
	New     func() any // returns a recipes.Role with its defaults
	Digest  string     // empty unless hrun has compiled it
}
