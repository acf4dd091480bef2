// Package fileowner decides whether files on the control node can be trusted, by who can
// change them.
package fileowner

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// Of returns the user who owns a file or a link, or -1 if there is none.
func Of(path string) int {
	info, err := os.Lstat(path)
	if err != nil {
		return -1
	}
	return In(info)
}

// In returns the owner in a file's description, or -1 if it has none.
func In(info os.FileInfo) int {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid)
	}
	return -1
}

// TrustedUsers returns the users whose files are trusted: root, this user, the one who
// called sudo, and the owner of the working directory, because in a container a checkout
// often belongs to another user.
func TrustedUsers() []int {
	users := []int{0, os.Geteuid()}
	if sudo, err := strconv.Atoi(os.Getenv("SUDO_UID")); err == nil && os.Geteuid() == 0 {
		users = append(users, sudo)
	}
	if uid := Of("."); uid >= 0 {
		users = append(users, uid)
	}
	return users
}

// Trusted reports whether a user is one of the [TrustedUsers].
func Trusted(uid int) bool { return slices.Contains(TrustedUsers(), uid) }

// Name returns the name of a user, or the number if there is none.
func Name(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return "user " + strconv.Itoa(uid)
}

// Exposure says how other users can change a file, or "". That matters because an
// inventory can run commands as the user who loads it. The rules are those of ssh(1) for
// its configuration, but the file may also belong to the user behind sudo(8), or to the
// owner of the working directory, as a checkout that is mounted into a container does.
func Exposure(path string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, known := info.Sys().(*syscall.Stat_t)
	mode := info.Mode().Perm()
	switch {
	case !known:
		return ""
	case !Trusted(int(file.Uid)):
		return fmt.Sprintf("it belongs to %s, who can edit it to run commands as you; fix this with chown", Name(int(file.Uid)))
	case mode&0o002 != 0, mode&0o020 != 0 && !private(int(file.Uid), int(file.Gid)):
		return fmt.Sprintf("other users can edit it to run commands as you (mode %04o); fix this with chmod go-w", mode)
	}
	return ""
}

// private reports whether the group is the user's private group, with the same ID or
// name. Systems with such groups usually make files group-writable.
func private(uid, gid int) bool {
	if uid == gid {
		return true
	}
	group, err := user.LookupGroupId(strconv.Itoa(gid))
	return err == nil && group.Name == Name(uid)
}

// IgnoredInPublic is the warning about a file in a [WorldWritable] directory.
const IgnoredInPublic = "ignored, because every user can write to its directory; fix this with chmod o-w"

// WorldWritable reports whether anyone can put files into a directory, as into /tmp.
func WorldWritable(dir string) bool {
	info, err := os.Stat(dir)
	return err != nil || info.Mode().Perm()&0o002 != 0
}

// Planted reports whether a user who is not [Trusted] has put a file or a link into a [WorldWritable] directory.
func Planted(path string) bool {
	uid := Of(path)
	return uid >= 0 && !Trusted(uid) && WorldWritable(filepath.Dir(path))
}

// PlantedOnWay is like [Planted] for an absolute path and each directory above it.
func PlantedOnWay(path string) bool {
	return Planted(path) || filepath.Dir(path) != path && PlantedOnWay(filepath.Dir(path))
}
