package session

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/connect/stall"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// receiver stores its standard input in a new file, once it has printed the name
// of that file behind a mark. A shell may read ahead, or leave in the input what
// it has not come to, so it gets one command, and the body only after the mark:
// by then nothing reads the input but cat.
const receiver = `{ ` + wire.Pristine + `%s
umask 077
set -C
%s
hrun_upload=$hrun_state/%s
mkdir -p "$hrun_state" && exec 3>"$hrun_upload" && printf '\n%%s%%s\n' '%s' "$hrun_upload" && exec cat >&3 3>&-
exit 1
}
`

// maxStderr is how much of standard error is kept, in bytes.
const maxStderr = 64 << 10

// longestArrival is how long what a transport has buffered may take to reach the host.
const longestArrival = 10 * time.Minute

var errUntaken = errors.New("the shell exited before it received the file")

// pipe uploads without SFTP: a second shell copies its input to a file in the state
// directory. The first upload also removes files that killed runs have left there. Their
// names tell them from those of this run, which its other shells may still need.
func (u *uploader) pipe(ctx context.Context, conn transport.Conn, run string, body io.Reader) (path string, err error) {
	var arrived func()
	if await := arrival(conn); await != nil {
		arrived = func() { await(longestArrival) }
	}
	ctx, moved, over := stall.Watch(ctx, u.stall, arrived)
	defer over()
	shell, err := conn.Shell(ctx)
	if err != nil {
		return "", err
	}
	stop := context.AfterFunc(ctx, func() { _ = shell.Close() })
	defer func() {
		stop()
		_ = shell.Close()
		if err != nil && path != "" {
			u.remove(conn, path)
			path = ""
		}
	}()
	var stderr bytes.Buffer
	drained := make(chan struct{})
	go func() {
		defer close(drained)
		_, _ = io.CopyN(&stderr, shell.Stderr, maxStderr)
		_, _ = io.Copy(io.Discard, shell.Stderr)
	}()
	sum := sha256.Sum256([]byte(run))
	prefix := fmt.Sprintf("upload-%x-", sum[:6])
	sweep := sh.Script("")
	if !u.swept {
		u.swept = true
		sweep = `for f in "$hrun_state"/upload-*; do case ${f##*/} in ` + sh.Script(prefix) + `*) ;; *) rm -f "$f" ;; esac; done`
	}
	name, mark := prefix+rand.Text(), rand.Text()+" "
	out := bufio.NewReader(shell.Stdout)
	_, err = fmt.Fprintf(shell.Stdin, receiver, u.options.StateDirectory(), sweep, name, mark)
	if err == nil {
		path, err = marked(out, mark)
	}
	if err == nil && !strings.HasSuffix(path, "/"+name) { // never remove what is not ours
		path, err = "", fmt.Errorf("the host reported a file other than %s", name)
	}
	if err == nil {
		_, err = io.Copy(progressWriter{shell.Stdin, moved}, body)
	}
	_ = shell.Stdin.Close()
	_, _ = io.Copy(io.Discard, out)
	<-drained
	if end := shell.Wait(); end != nil {
		err = end // why the pipe broke
	}
	if line := fault.Reason(stderr.String()); err != nil && line != "" {
		err = fmt.Errorf("%w: %s", err, line)
	}
	return path, cmp.Or(context.Cause(ctx), err)
}

// progressWriter calls moved after each write.
type progressWriter struct {
	to    io.Writer
	moved func()
}

func (m progressWriter) Write(p []byte) (int, error) {
	n, err := m.to.Write(p)
	m.moved()
	return n, err
}

// marked returns the rest of the line that begins with the mark. What start-up
// files of the login shell print comes before it.
func marked(out *bufio.Reader, mark string) (string, error) {
	for begins := true; ; {
		line, err := out.ReadSlice('\n')
		rest, found := bytes.CutPrefix(line, []byte(mark))
		switch {
		case err == nil && begins && found:
			return string(bytes.TrimSuffix(rest, []byte("\n"))), nil
		case errors.Is(err, io.EOF):
			return "", errUntaken
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return "", err
		}
		begins = err == nil
	}
}
