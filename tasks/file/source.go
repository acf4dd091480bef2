package file

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/localfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// inline is the size in bytes up to which a local file is embedded in the task.
const inline = 1 << 20

// Source is the content of an [Upload]. Set one field, or neither for an empty
// file. [Local] creates a Source from a file.
type Source struct {
	Text string       `hrun:"verbatim"` // the body itself
	File tasks.Upload `hrun:"verbatim"` // a local file that holds it

	readFrom `definition:"-" digest:"-"`
}

// Local returns a Source for a file on the control node. Relative paths are
// resolved against the working directory. Files up to 1 MiB are embedded in the
// task, so that plans can show them. For larger files only the digest is kept.
// An [Upload] fails if the file has other content by the time that it is reached.
//
// Call it while the play is built. hrun builds that again after a stage has
// changed the control node, so a stage that was added before the call can make
// the file.
//
// It returns an [*io/fs.PathError] if the file cannot be read.
func Local(path string) (Source, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return Source{}, err
	}
	// os.Open would wait at a named pipe, and package fileaccess would take it for a read that hrun cannot follow.
	f, err := os.OpenFile(absolute, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return Source{}, err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return Source{}, err
	}
	if !info.Mode().IsRegular() {
		return Source{}, fmt.Errorf("%s is not a regular file", absolute)
	}
	var head strings.Builder
	sum := sha256.New()
	n, err := io.Copy(io.MultiWriter(&head, sum), io.LimitReader(f, inline))
	if err != nil {
		return Source{}, err
	}
	rest, err := io.Copy(sum, f)
	switch {
	case err != nil:
		return Source{}, err
	case rest == 0 && n != info.Size(): // as in /proc, where each read may differ
		return Source{Text: head.String()}, nil
	case rest == 0:
		from := localfile.Origin{Path: absolute, SHA256: fmt.Sprintf("%x", sum.Sum(nil))}
		return Source{Text: head.String(), readFrom: localfile.NewHook(&localfile.Read{Origin: from, At: time.Now()})}, nil
	}
	large := tasks.Upload{Path: absolute, Size: n + rest, SHA256: fmt.Sprintf("%x", sum.Sum(nil))}
	return Source{File: large, readFrom: localfile.NewHook(&localfile.Read{At: time.Now()})}, nil
}

var hexDigest = lazyregexp.New(`^[0-9a-f]{64}$`)

func (s Source) check() error {
	switch {
	case s.File == tasks.Upload{}:
		return nil
	case s.Text != "":
		return errors.New("set either Source.Text or Source.File, not both")
	case s.File.Path == "" || s.File.Size < 0 || !hexDigest().MatchString(s.File.SHA256):
		return fmt.Errorf("incomplete source (file %q, %d bytes, sha256 %q): create it with file.Local", s.File.Path, s.File.Size, s.File.SHA256)
	}
	return nil
}

func (s Source) digest() string {
	if s.File.Path != "" {
		return s.File.SHA256
	}
	return digest(s.Text)
}

func (s Source) sum() string {
	if s.File.Path != "" {
		return sum(s.File.Size, s.File.SHA256)
	}
	return sum(int64(len(s.Text)), digest(s.Text))
}

func (s Source) text() (string, bool) { return s.Text, s.File.Path == "" }

func (s Source) upload() *tasks.Upload {
	if s.File.Path == "" {
		return nil
	}
	return &s.File
}

func (s Source) fill() sh.Script {
	if s.File.Path != "" {
		return atomicwrite.Uploaded
	}
	return atomicwrite.Text(s.Text)
}

func (s Source) compare() sh.Script { return atomicwrite.Complete(s.digest(), s.File.Size) }
