package systemssh

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// askpassScript hands a question to hrun, and prints the answer. Both go through pipes. It holds its own
// pipe open only until hrun has greeted it, so it then notices if there will be no answer. In that case it
// ends ssh, which would otherwise try an empty password.
const askpassScript = `#!/bin/sh
dir=${0%/*}
mkfifo "$dir/$$" || { kill $PPID; exit 1; }
exec 3<>"$dir/$$" 4<"$dir/$$"
printf '%s\000' "$$ $PPID ${SSH_ASKPASS_PROMPT-} $1" >"$dir/questions" && read -r greeting <&4
exec 3>&-
IFS= read -r answer <&4 || { kill $PPID; exit 1; }
printf '%s\n' "$answer"
`

// question is what one ssh process asks.
type question struct {
	process string
	notice  bool // it needs no answer, like the request to touch a security key
	text    string
}

// askpass serves SSH_ASKPASS for one login.
type askpass struct {
	dir       string // private; it has the login's socket too
	questions *os.File
	answer    func(context.Context, question) (string, error)
	stop      context.CancelFunc

	open    atomic.Int64          // questions without an answer yet
	refusal atomic.Pointer[error] // why ssh was ended
}

func startAskpass(answer func(context.Context, question) (string, error)) (_ *askpass, err error) {
	a := &askpass{answer: answer}
	a.dir, err = scriptDirectory()
	if err != nil {
		return nil, err
	}
	pipe := filepath.Join(a.dir, "questions")
	err = syscall.Mkfifo(pipe, 0o600)
	if err == nil {
		a.questions, err = os.OpenFile(pipe, os.O_RDWR, 0)
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(a.dir))
	}
	ctx, stop := context.WithCancel(context.Background())
	a.stop = stop
	go a.serve(ctx)
	return a, nil
}

// scriptDirectory returns a new directory in which the script can run, and whose path leaves room for that of a socket.
func scriptDirectory() (string, error) {
	const longest = 55
	for _, parent := range []string{os.TempDir(), os.Getenv("XDG_RUNTIME_DIR"), "/tmp", os.Getenv("HOME")} {
		if !filepath.IsAbs(parent) || len(parent) > longest {
			continue
		}
		dir, err := os.MkdirTemp(parent, "hrun-ssh-")
		if err != nil {
			continue
		}
		script := filepath.Join(dir, "askpass")
		err = os.WriteFile(script, []byte(askpassScript), 0o700)
		if err == nil && unix.Access(script, unix.X_OK) == nil {
			return dir, nil
		}
		_ = os.RemoveAll(dir)
	}
	return "", fmt.Errorf("ssh needs a temporary directory in which scripts can run: set TMPDIR to one of at most %d characters", longest)
}

// environment has DISPLAY, since OpenSSH before 8.4 runs the script only then.
func (a *askpass) environment() []string {
	return []string{"SSH_ASKPASS=" + filepath.Join(a.dir, "askpass"), "SSH_ASKPASS_REQUIRE=force", "DISPLAY=" + cmp.Or(os.Getenv("DISPLAY"), "none")}
}

func (a *askpass) serve(ctx context.Context) {
	defer a.questions.Close()
	questions := bufio.NewReader(a.questions)
	for {
		line, err := questions.ReadString(0)
		fields := strings.SplitN(strings.TrimSuffix(line, "\x00"), " ", 4)
		if err != nil || len(fields) < 4 {
			return
		}
		path := filepath.Join(a.dir, filepath.Base(fields[0]))
		if pipe, err := os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil {
			_ = os.Remove(path)
			go a.reply(ctx, pipe, question{process: fields[1], notice: fields[2] == "none", text: fields[3]})
		}
	}
}

func (a *askpass) reply(ctx context.Context, pipe *os.File, q question) {
	a.open.Add(1)
	defer a.open.Add(-1)
	defer pipe.Close()
	_, _ = io.WriteString(pipe, "\n") // it fails if the script has been ended, here and below
	answer, err := a.answer(ctx, q)
	if err != nil {
		a.refusal.CompareAndSwap(nil, &err)
		return
	}
	for q.notice && ctx.Err() == nil && err == nil { // ssh ends the script once the user has reacted
		time.Sleep(time.Second / 4)
		_, err = io.WriteString(pipe, ".")
	}
	_, _ = io.WriteString(pipe, answer+"\n")
}

func (a *askpass) close() {
	a.stop()
	_, _ = a.questions.Write([]byte{0}) // on macOS, closing a pipe does not end a read
	_ = os.RemoveAll(a.dir)
	for began := time.Now(); a.open.Load() > 0 && time.Since(began) < grace; { // a prompt has to restore the terminal
		time.Sleep(10 * time.Millisecond)
	}
}
