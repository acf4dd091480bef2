// Package writeback handles a task that writes a local file back as the recipe has read it, after the run has
// changed that file. The task may be meant to restore the original, or to edit the new file, and the wrong
// choice loses one of them. So the run fails, and keeps both.
package writeback

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// maxTrimmed is in bytes.
const maxTrimmed = 64

// Write is the file that a task writes.
type Write struct{ Path, body string }

// Of returns the zero value unless a task writes a whole file from memory.
func Of(t tasks.Task) Write {
	switch t := t.(type) {
	case file.Content:
		return Write{t.Path, t.Body}
	case file.Secret:
		return Write{t.Path, t.Body.Reveal()}
	case file.Upload:
		if t.Source.File.Path == "" {
			return Write{t.Path, t.Source.Text}
		}
	}
	return Write{}
}

// IsEmpty reports whether there is no content to lose.
func (w Write) IsEmpty() bool { return w.body == "" }

// IsCurrent reports whether the local file has that content, apart from the white space around it, which
// recipes often trim. A missing file counts as empty.
func (w Write) IsCurrent() bool {
	info, err := os.Stat(w.Path)
	if err != nil {
		return w.Path != "" && w.body == "" && errors.Is(err, fs.ErrNotExist)
	}
	if !info.Mode().IsRegular() || info.Size() > int64(len(w.body))+maxTrimmed {
		return false
	}
	content, err := os.ReadFile(w.Path)
	return err == nil && strings.TrimSpace(string(content)) == strings.TrimSpace(w.body)
}

// Save copies the content to a temporary file that only the user can read. It returns a clause for the run's error.
func (w Write) Save() string {
	f, err := os.CreateTemp("", "hrun-original-")
	if err == nil {
		_, err = f.WriteString(w.body)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Sprintf("the old content of %s could not be saved (%v)", w.Path, err)
	}
	return fmt.Sprintf("the old content of %s is saved in %s", w.Path, f.Name())
}
