package session

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/internal/localos/bootid"
)

// presence lets other runs on this machine detect that a run has ended, even if it
// exited silently or was killed. It is a pipe that stays open during the run. The
// kernel closes it on exit, and its inode number is unique (pipe(7), proc_pid_fd(5)).
type presence struct{ reader, writer *os.File }

func newPresence() presence {
	r, w, err := os.Pipe()
	if err != nil {
		return presence{} // then the run is never taken for one that is over
	}
	return presence{r, w}
}

func (p presence) close() {
	if p.reader != nil {
		_, _ = p.reader.Close(), p.writer.Close()
	}
}

// String returns the information needed to find the run's process. It is empty if this
// system does not tell.
func (p presence) String() string {
	where := here()
	if p.reader == nil || where == "" {
		return ""
	}
	path := fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), p.reader.Fd())
	pipe, err := os.Readlink(path)
	if err != nil {
		pipe = unnamed
	}
	return fmt.Sprintf("%s %d %s %s", where, os.Getpid(), path, pipe)
}

// here names this machine since its last start, and the numbers of processes that
// this process sees: a container has others.
func here() string {
	id := bootid.ID()
	numbers, err := os.Readlink("/proc/self/ns/pid")
	if runtime.GOOS == "darwin" { // it has no containers
		numbers, err = unnamed, nil
	}
	if id == "" || err != nil {
		return ""
	}
	return id + " " + numbers
}

// unnamed stands for what only /proc could name.
const unnamed = "-"

// isOver reports whether a run is certainly over, by what its presence said.
func isOver(said string) bool {
	f := strings.Fields(said)
	var pid int
	if len(f) != 5 || f[0]+" "+f[1] != here() {
		return false
	}
	if _, err := fmt.Sscan(f[2], &pid); err != nil || pid <= 0 || !strings.HasPrefix(f[3], fmt.Sprintf("/proc/%d/fd/", pid)) {
		return false
	}
	switch err := syscall.Kill(pid, 0); {
	case errors.Is(err, syscall.ESRCH):
		return true
	case err != nil, f[4] == unnamed: // another user's, or perhaps the same process
		return false
	}
	pipe, err := os.Readlink(f[3])
	return err == nil && pipe != f[4] || errors.Is(err, fs.ErrNotExist)
}
