package runner

import (
	"github.com/hrun-dev/hrun/runner/internal/event/mask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Mask returns the text with the secrets masked as a run masks them: by value, line by
// line, escaped, and in the usual encodings.
func Mask(text string, secrets ...sh.Secret) string {
	var m mask.Mask
	m.Add(secrets...)
	return m.Text(text)
}
