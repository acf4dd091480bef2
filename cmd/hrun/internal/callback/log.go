package callback

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Log is the file of the setting log_path. It is opened for each entry, so it may be rotated,
// and shared with other runs. It is safe for concurrent use.
type Log struct {
	path, prefix string
	warn         func(string)

	mu     sync.Mutex
	failed bool
}

// NewLog returns a log that appends to a file. If it cannot, it calls warn once, and writes no
// more. Warn may print to a stream that is being logged.
func NewLog(path string, warn func(string)) *Log {
	name := strconv.Itoa(os.Getuid())
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	return &Log{path: path, prefix: fmt.Sprintf("p=%d u=%s n=ansible", os.Getpid(), name), warn: warn}
}

// Tee returns a writer that passes each write on, and makes it an entry of the log.
func (l *Log) Tee(w io.Writer) io.Writer { return tee{w, l} }

type tee struct {
	to  io.Writer
	log *Log
}

// Fd returns the stream's file descriptor, so that messages still fit its terminal. It is
// invalid if the stream has none.
func (t tee) Fd() uintptr {
	if file, ok := t.to.(interface{ Fd() uintptr }); ok {
		return file.Fd()
	}
	return ^uintptr(0)
}

func (t tee) Write(p []byte) (int, error) {
	n, err := t.to.Write(p)
	if err := t.log.add(string(p)); err != nil {
		t.log.warn("the log is incomplete: " + err.Error())
	}
	return n, err
}

var colors = lazyregexp.New("\x1b\\[[0-9;]*m")

func (l *Log) add(text string) error {
	text = strings.Trim(colors().ReplaceAllString(text, ""), "\n")
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed || text == "" {
		return nil
	}
	level := "INFO"
	switch start, _, _ := strings.Cut(text, ":"); start {
	case "[ERROR]", "fatal", "failed":
		level = "ERROR"
	case "[WARNING]":
		level = "WARNING"
	}
	f, err := os.OpenFile(l.path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err == nil {
		_, err = fmt.Fprintf(f, "%s %s %s| %s\n", time.Now().Format("2006-01-02 15:04:05,000"), l.prefix, level, text)
		err = errors.Join(err, f.Close())
	}
	l.failed = err != nil
	return err
}
