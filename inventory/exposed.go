package inventory

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

// readText returns the text of a file, and remembers whether other users can change it.
func (d *draft) readText(path string) ([]byte, error) {
	data, err := d.secrets.readFile(path)
	if err == nil && d.secrets.from.Warn != nil && exposure(path) != "" {
		d.exposed = append(d.exposed, path)
	}
	return data, err
}

// warnOfExposed prints one warning for all files that other users can modify.
func (d *draft) warnOfExposed() {
	if len(d.exposed) == 0 {
		return
	}
	others := ""
	if n := len(d.exposed) - 1; n > 0 {
		others = fmt.Sprintf(" (and %d more)", n)
	}
	d.warn(place{file: d.exposed[0] + others}, "%s", exposure(d.exposed[0]))
}

// exposure says how other users can change a file, or "". That matters because an
// inventory can run commands as the user who loads it. The rules are those of ssh(1) for
// its configuration, but the file may also belong to the user behind sudo(8), or to the
// owner of the working directory, as a checkout that is mounted into a container does.
func exposure(path string) string {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, known := info.Sys().(*syscall.Stat_t)
	mode := info.Mode().Perm()
	switch {
	case !known:
		return ""
	case !trusted(file.Uid):
		return fmt.Sprintf("it belongs to %s, who can edit it to run commands as you; fix this with chown", nameOf(file.Uid))
	case mode&0o002 != 0, mode&0o020 != 0 && !private(file.Uid, file.Gid):
		return fmt.Sprintf("other users can edit it to run commands as you (mode %04o); fix this with chmod go-w", mode)
	}
	return ""
}

const ignoredInPublic = "ignored, because every user can write to its directory; fix this with chmod o-w"

// worldWritable reports whether anyone can put files into a directory, as into /tmp.
func worldWritable(dir string) bool {
	info, err := os.Stat(dir)
	return err != nil || info.Mode().Perm()&0o002 != 0
}

// planted reports whether another user has put a file into a directory that everyone can
// write to. In a sticky one, such as /tmp, strangers' files are expected and cause a warning.
// Elsewhere it is an error, because a run without a colleague's file would apply wrong values.
func (d *draft) planted(path string) bool {
	info, err := os.Lstat(path)
	if err != nil {
		return false
	}
	file, known := info.Sys().(*syscall.Stat_t)
	if !known || trusted(file.Uid) || !worldWritable(filepath.Dir(path)) {
		return false
	}
	if dir, err := os.Stat(filepath.Dir(path)); err == nil && dir.Mode()&os.ModeSticky != 0 {
		d.warn(place{file: path}, "ignored, because it belongs to %s and every user can write to its directory", nameOf(file.Uid))
	} else {
		d.fault(place{file: path}.faultf("it belongs to %s and every user can write to its directory; if you trust it, fix this with chmod o-w %s", nameOf(file.Uid), filepath.Dir(path)))
	}
	return true
}

// trusted reports whether files owned by the user are trusted.
func trusted(uid uint32) bool {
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

// private reports whether the group is the user's private group, with the same ID or
// name. Systems with such groups usually make files group-writable.
func private(uid, gid uint32) bool {
	if uid == gid {
		return true
	}
	group, err := user.LookupGroupId(strconv.Itoa(int(gid)))
	return err == nil && group.Name == nameOf(uid)
}

// nameOf returns the name of a user, or the number if there is none.
func nameOf(uid uint32) string {
	if u, err := user.LookupId(strconv.Itoa(int(uid))); err == nil {
		return u.Username
	}
	return "user " + strconv.Itoa(int(uid))
}
