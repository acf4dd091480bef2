//go:build unix

package sshconfig

import (
	"io/fs"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// writableByOthers reports whether anyone can change the file besides root, this user
// and the one who called sudo. Like Debian's ssh, it accepts the owner's private group.
func writableByOthers(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return false
	}
	uid := strconv.Itoa(int(stat.Uid))
	trusted := stat.Uid == 0 || int(stat.Uid) == os.Getuid() || os.Getuid() == 0 && uid == os.Getenv("SUDO_UID")
	if !trusted || info.Mode()&0o002 != 0 {
		return true
	}
	if info.Mode()&0o020 == 0 {
		return false
	}
	owner, err := user.LookupId(uid)
	if err != nil {
		return true
	}
	group, err := user.LookupGroupId(strconv.Itoa(int(stat.Gid)))
	return err != nil || group.Name != owner.Username
}
