package session

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// progressEvery is the time between two progress reports of an upload.
const progressEvery = 250 * time.Millisecond

// source streams the local file of an upload. It ends with an error instead of EOF
// if the file is not the one that the task was planned with.
type source struct {
	file     *os.File
	want     tasks.Upload
	sum      hash.Hash
	progress func(sent, total int64)

	sent     int64
	reported time.Time
}

func openSource(u tasks.Upload, progress func(sent, total int64)) (*source, error) {
	f, err := os.Open(u.Path)
	if err != nil {
		return nil, err
	}
	return &source{file: f, want: u, sum: sha256.New(), progress: progress}, nil
}

func (s *source) Read(p []byte) (int, error) {
	n, err := s.file.Read(p)
	_, _ = s.sum.Write(p[:n])
	s.sent += int64(n)
	over := errors.Is(err, io.EOF)
	if s.sent > s.want.Size || over && !s.matches() {
		return 0, &fault.ChangedFileError{Path: s.want.Path}
	}
	if now := time.Now(); over || now.Sub(s.reported) >= progressEvery {
		s.reported = now
		s.progress(s.sent, s.want.Size)
	}
	return n, err
}

func (s *source) matches() bool {
	return s.sent == s.want.Size && hex.EncodeToString(s.sum.Sum(nil)) == s.want.SHA256
}

// portion formats two byte counts in a common unit.
func portion(sent, total int64) string {
	unit, name := int64(1), "bytes"
	for _, larger := range []string{"KiB", "MiB", "GiB"} {
		if total >= 10*unit<<10 {
			unit, name = unit<<10, larger
		}
	}
	return fmt.Sprintf("%d of %d %s", sent/unit, total/unit, name)
}
