package toolbox

import (
	"fmt"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// stat [-L] -c FORMAT PATH...
func stat(args []string) error {
	look := unix.Lstat
	if len(args) > 0 && args[0] == "-Lc" {
		args = append([]string{"-L", "-c"}, args[1:]...)
	}
	if len(args) > 0 && args[0] == "-L" {
		look, args = unix.Stat, args[1:]
	}
	if len(args) < 3 || args[0] != "-c" {
		return errOther
	}
	paths, ok := operands(args[2:])
	if !ok {
		return errOther
	}
	format := args[1]
	return each(paths, func(path string) error {
		var s unix.Stat_t
		if err := look(path, &s); err != nil {
			return fmt.Errorf("cannot stat %s: %w", path, err)
		}
		var line []byte
		for i := 0; i < len(format); i++ {
			if format[i] != '%' || i+1 == len(format) {
				line = append(line, format[i])
				continue
			}
			i++
			value := field(format[i], path, &s)
			if value == nil {
				return fmt.Errorf("%%%c is not supported on this system", format[i])
			}
			line = fmt.Append(line, value)
		}
		_, err := os.Stdout.Write(append(line, '\n'))
		return err
	})
}

// field returns the value of a directive of GNU stat(1), or nil.
func field(directive byte, path string, s *unix.Stat_t) any {
	const timestamp = "2006-01-02 15:04:05.000000000 -0700"
	switch directive {
	case '%':
		return "%"
	case 'n':
		return path
	case 'a':
		return strconv.FormatUint(uint64(s.Mode&0o7777), 8)
	case 'f':
		return strconv.FormatUint(uint64(s.Mode), 16)
	case 'F':
		return kindOf(s)
	case 's':
		return s.Size
	case 'b':
		return s.Blocks
	case 'o':
		return s.Blksize
	case 'd':
		return s.Dev
	case 'i':
		return s.Ino
	case 'h':
		return s.Nlink
	case 't':
		return fmt.Sprintf("%x", unix.Major(uint64(s.Rdev)))
	case 'T':
		return fmt.Sprintf("%x", unix.Minor(uint64(s.Rdev)))
	case 'u':
		return s.Uid
	case 'g':
		return s.Gid
	case 'U':
		return userName(s.Uid)
	case 'G':
		return groupName(s.Gid)
	case 'x':
		return time.Unix(s.Atim.Unix()).Format(timestamp)
	case 'y':
		return time.Unix(s.Mtim.Unix()).Format(timestamp)
	case 'z':
		return time.Unix(s.Ctim.Unix()).Format(timestamp)
	case 'Y':
		return s.Mtim.Sec
	case 'Z':
		return s.Ctim.Sec
	}
	return nil
}

func kindOf(s *unix.Stat_t) string {
	kind := uint32(s.Mode) & unix.S_IFMT
	if kind == unix.S_IFREG && s.Size == 0 {
		return "regular empty file"
	}
	return map[uint32]string{
		unix.S_IFREG: "regular file", unix.S_IFDIR: "directory", unix.S_IFLNK: "symbolic link", unix.S_IFIFO: "fifo",
		unix.S_IFSOCK: "socket", unix.S_IFCHR: "character special file", unix.S_IFBLK: "block special file",
	}[kind]
}
