package effect

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// MadeUpDevice starts the [File.Inode] of a file that a planned change creates.
const MadeUpDevice = "0:"

// SameDevice reports false if two files that already exist are on different file systems.
func SameDevice(a, b File) bool {
	first, _, _ := strings.Cut(a.Inode, ":")
	second, _, _ := strings.Cut(b.Inode, ":")
	return first == second || strings.HasPrefix(a.Inode, MadeUpDevice) || strings.HasPrefix(b.Inode, MadeUpDevice)
}

// BackupOf makes up a path for a backup whose real name will have the time in it.
func BackupOf(path, inode string) string { return path + "." + inode + "~" }

var madeUpBackup = lazyregexp.New(`\.\d+:\d+~$`)

// IsBackup reports whether a path is from [BackupOf].
func IsBackup(path string) bool { return madeUpBackup().MatchString(path) }
