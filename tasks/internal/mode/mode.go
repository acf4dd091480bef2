// Package mode checks and formats the file modes that tasks are given.
package mode

import (
	"fmt"
	"io/fs"
	"strconv"

	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// special holds the set-id and sticky bits as chmod(1) numbers them. They may
// also be given as the constants of io/fs.
const special = 0o7000

// Octal returns the mode as stat(1) prints it.
func Octal(m fs.FileMode) string {
	bits := uint32(m & (fs.ModePerm | special))
	if m&fs.ModeSetuid != 0 {
		bits |= 0o4000
	}
	if m&fs.ModeSetgid != 0 {
		bits |= 0o2000
	}
	if m&fs.ModeSticky != 0 {
		bits |= 0o1000
	}
	return fmt.Sprintf("%o", bits)
}

// Check rejects bits that are not permissions, and modes such as 644 that were
// written without "0o".
func Check(m fs.FileMode) error {
	invalid := m&^(fs.ModePerm|special|fs.ModeSetuid|fs.ModeSetgid|fs.ModeSticky) != 0
	n := uint32(m &^ (fs.ModeSetuid | fs.ModeSetgid | fs.ModeSticky))
	_, err := strconv.ParseUint(fmt.Sprint(n), 8, 12)
	switch {
	case err == nil && (invalid || m&special != 0 && !usual(m)):
		return fmt.Errorf("mode %d is a decimal number: did you mean 0o%[1]d?", n)
	case invalid:
		return fmt.Errorf("mode %#o has non-permission bits: want at most 0o7777", uint32(m))
	}
	return nil
}

// usual reports whether the owner can use the file, and has every permission of
// the group, which has every permission of the others.
func usual(m fs.FileMode) bool {
	user, group, others := m>>6&7, m>>3&7, m&7
	return (user >= 4 || user == 1) && group&^user == 0 && others&^group == 0
}

// Warning returns a warning for a mode that is valid, but was probably written
// without "0o", or "".
func Warning(path string, m fs.FileMode) string {
	switch m {
	case 400, 440, 444, 500:
		return warning.DecimalMode.Labelf("the Mode of %s is the decimal number %d, which gives %v (0o%o): did you mean 0o%[2]d?", path, uint32(m), m, uint32(m))
	}
	return ""
}

// Opens returns a warning if a task's default mode gives the group or others a permission that
// they lacked, or "". Both modes are as stat(1) prints them; was is empty for a new path.
func Opens(path, was, byDefault string) string {
	old, err := strconv.ParseUint(was, 8, 12)
	want, _ := strconv.ParseUint(byDefault, 8, 12)
	if err != nil || want&^old&0o077 == 0 {
		return ""
	}
	return warning.DefaultMode.Labelf("the default mode %s opens %s, which had mode %s, to more users; set the task's Mode to the one that you want", byDefault, path, was)
}
