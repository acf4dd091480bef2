package forecast

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"github.com/hrun-dev/hrun/internal/effect"
)

// ControlNode returns the disk of the machine that runs hrun. It needs no shell, and only tells
// where paths lead.
func ControlNode() *Disk { return &Disk{Lstat: lstat} }

func lstat(name string) (f effect.File, visible bool) {
	info, err := os.Lstat(name)
	if err != nil {
		return f, errors.Is(err, fs.ErrNotExist)
	}
	s := info.Sys().(*syscall.Stat_t)
	f.Type, f.Links, f.Inode = typeOf(uint32(s.Mode)), int(s.Nlink), fmt.Sprintf("%d:%d", s.Dev, s.Ino)
	if f.Type == effect.Link {
		f.Target, err = os.Readlink(name)
	}
	return f, err == nil
}
