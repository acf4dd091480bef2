// Package writeback handles a task that writes a local file back as the recipe has read it, after the run has
// changed that file. The task may be meant to restore the original, or to edit the new file, and the wrong
// choice loses one of them. So the run fails, and keeps both.
package writeback

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// maxSize is in bytes. The originals are kept in memory, so a larger one is read only for a task that is as large.
const maxSize = 1 << 20

// maxTrimmed is how many bytes of white space a recipe may have trimmed from a file.
const maxTrimmed = 64

// File is a local path with some content.
type File struct{ Path, body string }

// read returns a file as it is now. A missing one is empty. It returns the zero value for one that
// cannot be read, is not regular or has more than limit bytes.
func read(path string, limit int) File {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return File{Path: path}
	case err != nil, !info.Mode().IsRegular(), info.Size() > int64(limit):
		return File{}
	case info.Size() == 0: // reading one in /proc may block
		return File{Path: path}
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return File{}
	}
	return File{path, string(content)}
}

// Of returns the zero value unless a task writes a whole file from memory.
func Of(t tasks.Task) File {
	switch t := t.(type) {
	case file.Content:
		return File{t.Path, t.Body}
	case file.Secret:
		return File{t.Path, t.Body.Reveal()}
	case file.Upload:
		if t.Source.File.Path == "" {
			return File{t.Path, t.Source.Text}
		}
	}
	return File{}
}

// Body returns the content, which may be a secret.
func (f File) Body() string { return f.body }

// IsEmpty reports whether the content is empty.
func (f File) IsEmpty() bool { return f.body == "" }

// Equal ignores the white space around the content, which recipes often trim. The zero value equals nothing.
func (f File) Equal(other File) bool {
	return f.Path != "" && f.Path == other.Path && strings.TrimSpace(f.body) == strings.TrimSpace(other.body)
}

// IsCurrent reports whether the local file has that content.
func (f File) IsCurrent() bool { return f.Equal(read(f.Path, len(f.body)+maxTrimmed)) }

// Save copies the content to a temporary file that only the user can read. It returns a clause for the run's error.
func (f File) Save() string {
	saved, err := os.CreateTemp("", "hrun-original-")
	if err == nil {
		_, err = saved.WriteString(f.body)
		err = errors.Join(err, saved.Close())
	}
	if err != nil {
		return fmt.Sprintf("the old content of %s could not be saved (%v)", f.Path, err)
	}
	return fmt.Sprintf("the old content of %s is saved in %s", f.Path, saved.Name())
}

// Has reports whether the file has a text, in the sense of [File.Equal].
func (f File) Has(text string) bool { return f.Equal(File{f.Path, text}) }

// SaveTexts is like [File.Save] for content whose path is not known. Each text gets a numbered file in one directory.
func SaveTexts(texts []string) string {
	dir, err := os.MkdirTemp("", "hrun-original-")
	for i := 0; i < len(texts) && err == nil; i++ {
		err = os.WriteFile(filepath.Join(dir, strconv.Itoa(i+1)), []byte(texts[i]), 0o600)
	}
	if err != nil {
		return fmt.Sprintf("the old values could not be saved (%v)", err)
	}
	return "the old values are saved in " + dir
}
