// Package owner decides whose files on the control node may run programs as the user.
package owner

import (
	"os"
	"strconv"
	"syscall"
)

// Trusted reports whether files that the user owns are trusted. Those users are root, the
// current user, the one who called sudo(8), and the owner of the working directory, because
// in a container a checkout often belongs to another user.
func Trusted(uid uint32) bool {
	if uid == 0 || int(uid) == os.Geteuid() || os.Geteuid() == 0 && os.Getenv("SUDO_UID") == strconv.Itoa(int(uid)) {
		return true
	}
	here, err := os.Stat(".")
	if err != nil {
		return false
	}
	directory, known := here.Sys().(*syscall.Stat_t)
	return known && directory.Uid == uid
}
