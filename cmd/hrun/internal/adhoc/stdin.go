package adhoc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxInput limits --stdin, in bytes: each host's shell holds the input in memory.
const maxInput = 16 << 20

// withInput returns a script that runs s with all of standard input.
func (f *execFlags) withInput(ctx context.Context, in *invocation.Invocation, s sh.Script) (sh.Script, error) {
	if err := f.inventory.ReleaseStdin(in); err != nil {
		return "", err
	}
	data, err := input.All(ctx, in.Input(), "standard input", maxInput)
	if cmderr.Is[*input.TooLongError](err) {
		return "", fmt.Errorf("%w; \"hrun ssh\" has no limit", err)
	}
	return sh.Feed(data, sh.Cmd("eval", string(s))), err
}

// stdinGuard keeps input that is not forwarded from being dropped silently. It never reads
// any: the input may belong to a "while read" loop around hrun. So it refuses only input that
// was redirected to hrun alone, and warns about any other.
type stdinGuard struct {
	in     *invocation.Invocation
	file   *os.File // a pipe, a socket or a regular file; nil if there is nothing to guard
	mode   fs.FileMode
	ours   bool // only hrun reads it, and not for prompts
	advice string
}

// writerDelay is how long a pipeline's writer gets to produce its first byte before the run.
const writerDelay = 250 * time.Millisecond

// guardStdin must be called after the inventory and the passwords have been read.
func (f *execFlags) guardStdin(in *invocation.Invocation, advice string) stdinGuard {
	file, ok := in.Stdin.(*os.File)
	if !ok || f.stdin || f.noStdin || namesStdin(in.Config.Args) {
		return stdinGuard{}
	}
	info, err := file.Stat()
	if err != nil || info.Mode()&(fs.ModeDevice|fs.ModeDir) != 0 { // a terminal, or /dev/null
		return stdinGuard{}
	}
	// Without /proc, the input counts as inherited.
	inherited, err := os.Stat(fmt.Sprintf("/proc/%d/fd/0", os.Getppid()))
	ours := err == nil && !os.SameFile(info, inherited) && !in.HasReadAnswers() && !f.inventory.MayPrompt()
	return stdinGuard{in, file, info.Mode(), ours, advice}
}

// namesStdin reports whether hrun itself reads /dev/stdin. After --, that is a file on the host.
func namesStdin(args []string) bool {
	if i := slices.Index(args, "--"); i >= 0 {
		args = args[:i]
	}
	return slices.ContainsFunc(args, func(arg string) bool { return strings.HasSuffix(arg, "/dev/stdin") })
}

// before refuses the run if input that is meant for hrun is waiting.
func (g stdinGuard) before() error {
	if g.ours && g.hasData(writerDelay) {
		return cmderr.Usagef("nothing was run, because standard input would be dropped; %s", g.advice)
	}
	return nil
}

// after warns about input that the run has left unread. The exit code stays the command's.
func (g stdinGuard) after() {
	switch {
	case g.file == nil || !g.hasData(0):
	case g.ours:
		g.in.Warn("standard input arrived late, and the command ran without it; " + g.advice)
	default:
		g.in.Warn("standard input was not forwarded; " + g.advice)
	}
}

// hasData waits for data or the end of the input, at most for the given time.
func (g stdinGuard) hasData(wait time.Duration) bool {
	if g.in.BufferedInput() > 0 {
		return true
	}
	if g.mode.IsRegular() {
		at, _ := g.file.Seek(0, io.SeekCurrent)
		n, _ := g.file.ReadAt(make([]byte, 1), at)
		return n > 0
	}
	raw, err := g.file.SyscallConn() // Fd would make a shared pipe blocking
	if err != nil {
		return false
	}
	var n int
	_ = raw.Control(func(fd uintptr) {
		poll := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		_, err := unix.Poll(poll, int(wait.Milliseconds()))
		for errors.Is(err, unix.EINTR) {
			_, err = unix.Poll(poll, int(wait.Milliseconds()))
		}
		n, _ = unix.IoctlGetInt(int(fd), bytesToRead)
	})
	return n != 0
}
