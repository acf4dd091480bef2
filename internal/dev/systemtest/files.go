package systemtest

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Listing describes files so that two runs of the same work have the same description.
type Listing struct {
	// Root is the / of a [Machine], whose accounts then have their names. Empty means this machine.
	Root string

	// Scratch is a directory whose name differs from run to run.
	Scratch string

	// Began is when the run has started. Later times are all alike.
	Began time.Time
}

// Of returns the type, mode, owner, ACLs, times and content of everything below the directories, sorted by name.
func (l Listing) Of(t testing.TB, dirs ...string) string {
	t.Helper()
	users, groups := l.names(t, "/etc/passwd"), l.names(t, "/etc/group")
	var entries []string
	for _, dir := range dirs {
		must(t, filepath.WalkDir(l.Root+dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := os.Lstat(path)
			if err != nil {
				return err
			}
			status := info.Sys().(*syscall.Stat_t)
			times := l.times(path) // before the file is read
			content, err := l.content(path, info.Mode())
			entry := fmt.Sprintf("%s %v %s:%s%s%s%s\n", l.name(path), info.Mode(),
				users.of(status.Uid), groups.of(status.Gid), acls(path), times, content)
			entries = append(entries, entry)
			if info.IsDir() && isRepository(path) {
				return filepath.SkipDir
			}
			return err
		}))
	}
	slices.Sort(entries)
	return strings.Join(entries, "")
}

// Parts of names and texts that differ from run to run.
var (
	backupSuffix  = lazyregexp.New(`\.\d+\.\d{4}-\d\d-\d\d@\d\d:\d\d:\d\d~`)
	randomName    = lazyregexp.New(`[0-9a-f]{8}`)
	timestamp     = lazyregexp.New(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}`)
	portOrProcess = lazyregexp.New(`^(\d{5}|\d+:\d+)\n$`) // the latter with its start time
	keyOrHash     = lazyregexp.New(`(?s)-----BEGIN .*|[A-Za-z0-9+/]{27,}`)
)

func (l Listing) name(path string) string {
	path = strings.ReplaceAll(strings.TrimPrefix(path, l.Root), l.Scratch, "/SCRATCH")
	return randomName().ReplaceAllString(backupSuffix().ReplaceAllString(path, ".BACKUP~"), "RANDOM")
}

// isRepository reports whether git owns a directory, whose files then depend on its version and the clock.
func isRepository(dir string) bool {
	_, head := os.Stat(dir + "/HEAD")
	_, objects := os.Stat(dir + "/objects")
	return head == nil && objects == nil
}

// accounts are names by ID.
type accounts map[string]string

func (a accounts) of(id uint32) string {
	number := strconv.Itoa(int(id))
	if name, known := a[number]; known {
		return name
	}
	return number
}

func (l Listing) names(t testing.TB, file string) accounts {
	t.Helper()
	text, err := os.ReadFile(l.Root + file)
	must(t, err)
	names := accounts{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Split(line, ":"); len(fields) > 2 {
			names[fields[2]] = fields[0]
		}
	}
	return names
}

func acls(path string) (text string) {
	for _, kind := range []string{"access", "default"} {
		value := make([]byte, 1024)
		size, err := unix.Lgetxattr(path, "system.posix_acl_"+kind, value)
		if err == nil {
			text += fmt.Sprintf(" %s=%x", kind, value[:size])
		}
	}
	return text
}

// times shows those that are from before the run, and so must have been set or kept.
func (l Listing) times(path string) (text string) {
	var status unix.Stat_t
	if unix.Lstat(path, &status) != nil {
		return " gone"
	}
	// Tests set times that are relative to the clock, too.
	old := l.Began.AddDate(-1, 0, 0)
	show := func(name string, stamp unix.Timespec) {
		at := time.Unix(stamp.Unix())
		if at.Before(old) {
			text += " " + name + "=" + at.UTC().Format(time.RFC3339Nano)
		} else if at.Before(l.Began.Add(-time.Second)) {
			text += " " + name + "=earlier"
		}
	}
	show("mtime", status.Mtim)
	isRegular := status.Mode&unix.S_IFMT == unix.S_IFREG // tools differ in which directories they read
	if isRegular && !isFromSkeleton(path) {
		show("atime", status.Atim)
	}
	return text
}

// isFromSkeleton reports whether useradd may have copied a file, along with the time at which the system last read it.
func isFromSkeleton(path string) bool {
	_, err := os.Lstat(filepath.Join("/etc/skel", filepath.Base(path)))
	return err == nil
}

// content returns a link's target, a short text, or else a digest. Archives hold times, and so have none.
func (l Listing) content(path string, mode fs.FileMode) (string, error) {
	if mode&fs.ModeSymlink != 0 {
		target, err := os.Readlink(path)
		return " -> " + l.name(target), err
	}
	if !mode.IsRegular() || slices.Contains([]string{".tar", ".tgz", ".gz", ".zip"}, filepath.Ext(path)) {
		return "", nil
	}
	body, err := os.ReadFile(path)
	text := strings.ReplaceAll(string(body), l.Scratch, "/SCRATCH")
	if len(text) > 4096 || !utf8.ValidString(text) {
		return fmt.Sprintf(" %.8x", sha256.Sum256([]byte(text))), err
	}
	text = timestamp().ReplaceAllString(text, "TIME")
	text = portOrProcess().ReplaceAllString(text, "NUMBER")
	text = keyOrHash().ReplaceAllString(text, "KEY")
	return " " + strconv.Quote(text), err
}
