// Package library has effects for the recipes of package inputtest, whose source then does not show them.
//
// The name of its directory makes hrun take it for a user's code; see program.IsOwn.
package library

import (
	"os"
	"sync"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Sender writes a file on a host.
type Sender struct {
	Host *recipes.Host
	Path string
}

// Send adds the task.
func (s Sender) Send(text string) { s.Host.Do(file.Content{Path: s.Path, Body: text}) }

// Log collects lines.
type Log struct{ Lines []string }

// Record adds a line.
func (l *Log) Record(line string) { l.Lines = append(l.Lines, line) }

// Cached returns a function that reads a file only once.
func Cached(path string) func() string {
	return sync.OnceValue(func() string { return string(recipes.Must(os.ReadFile(path))) })
}
