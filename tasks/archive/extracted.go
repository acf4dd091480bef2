// Package archive extracts archives, such as releases copied to the host by
// [file.Download] or [file.Upload].
package archive

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Extracted ensures that a directory holds the contents of a tar archive,
// optionally compressed, or a zip file. The directory must be dedicated to the
// archive, like /opt/app-1.2; to mix its files with others, link to them.
//
// The file .hrun-archive in the directory records the archive's digest and the
// type, mode, owner and size of each entry, and the target of each link. The
// task detects a new archive and removed or modified entries, except for edits
// that keep a file's size. It then extracts the archive again next to the
// directory, and swaps the two by renaming.
//
// Other files in the directory are ignored until then. Since the swap would
// delete them, Plan returns an [OccupiedError] unless they are in Keep or Force
// is set.
//
// Into may be a trusted symbolic link to a directory; see package file. The
// directory is then replaced, and the link is kept.
//
// Archives are not trusted. The task fails without changing the directory if
// the archive has absolute names, names with ".." or newlines, links to outside
// files, or devices. It ignores owners, set-id and sticky bits in the archive,
// and removes group and other write permission. Extraction needs space for a
// second copy of the directory.
//
// The host needs unzip, or tar with gzip, bzip2, xz or zstd. The busybox
// versions work, but do not support zstd.
type Extracted struct {
	Source string      // absolute path on the host; the suffix selects the format, see [Suffixes]
	Into   string      // absolute path of the directory; its parent must exist
	Strip  int         // leading directories to strip, 0 to 16; each must be the only entry at its level
	Mode   fs.FileMode // mode of the directory itself; 0 means 0755
	Owner  string      // user:group of all entries, by name or ID; empty means the extracting user, usually root

	// Keep lists paths relative to Into that are managed separately, such as
	// configuration or data. They are not compared, and are moved to the new
	// directory. Their parents keep their owner and mode, unless the archive has them.
	// After a crash during the move, the task fails and says where they are.
	Keep []string

	Force bool // replace the directory even if that deletes files not from the archive
}

var (
	_ tasks.Task    = Extracted{}
	_ tasks.Sampler = Extracted{}
)

// OccupiedError reports that replacing the directory would delete files that
// are not from the archive.
type OccupiedError struct {
	Path   string
	Others []string // the first few such files
}

func (e *OccupiedError) Error() string {
	return fmt.Sprintf("%s contains files that are not from the archive and would be lost: %s; list them in Keep, or use Force", e.Path, strings.Join(e.Others, ", "))
}

// Validate checks the paths, mode, owner, Strip and archive suffix.
func (x Extracted) Validate() error {
	errs := []error{file.CheckPath(x.Source), file.Directory{Path: x.Into, Mode: x.Mode, Owner: x.Owner}.Validate()}
	if x.Mode == file.KeepMode || slices.Contains(strings.Split(x.Owner, ":"), "-") {
		errs = append(errs, errors.New("an extracted directory cannot keep its mode, or a part of its owner"))
	}
	f, err := formatOf(x.Source)
	errs = append(errs, err)
	if f.zip && strings.ContainsAny(x.Source, `*?[\`) {
		errs = append(errs, fmt.Errorf("unzip(1) would treat %q as a pattern; rename the archive", x.Source))
	}
	if x.Strip < 0 || x.Strip > 16 {
		errs = append(errs, fmt.Errorf("cannot strip %d directories: Strip must be between 0 and 16", x.Strip))
	}
	if subpath.Below(x.Source, x.Into) {
		errs = append(errs, fmt.Errorf("%s is inside %s, which is replaced as a whole; store the archive elsewhere", x.Source, x.Into))
	}
	for _, k := range x.Keep {
		if !fs.ValidPath(k) || k == "." || strings.ContainsAny(k, "\n\x00") {
			errs = append(errs, fmt.Errorf("cannot keep %q: it is not a path relative to %s", k, x.Into))
		}
	}
	return errors.Join(errs...)
}

func (x Extracted) String() string { return "archive " + x.Into }

// recipe returns the options recorded in the stamp after the digest.
func (x Extracted) recipe() string {
	return strconv.Itoa(x.Strip) + " " + strconv.FormatUint(uint64(x.mode()), 8) + " " + cmp.Or(x.Owner, "-")
}

func (x Extracted) mode() fs.FileMode { return cmp.Or(x.Mode, 0o755) }

// Plan compares the archive and the directory with the record of the last
// extraction.
func (x Extracted) Plan(got string) (c tasks.Change, err error) {
	if err := x.Validate(); err != nil {
		return c, err
	}
	s, err := x.parse(got)
	if err != nil {
		return c, err
	}
	if s.into != x.Into {
		x.Into = s.into
		if err := x.Validate(); err != nil {
			return c, err
		}
	}
	c.Warning = mode.Warning(x.Into, x.Mode)
	was := s.was(x.recipe())
	if was == "" {
		return c, nil
	}
	if len(s.others) > 0 && !x.Force {
		return c, &OccupiedError{Path: x.Into, Others: s.others}
	}
	if len(s.others) > 0 {
		was += ", and other things that will be lost: " + strings.Join(s.others, ", ")
	}
	if x.Mode == 0 {
		c.Warning = mode.Opens(x.Into, s.mode, mode.Octal(x.mode()))
	}
	op := tasks.Update
	if s.absent {
		op = tasks.Create
	}
	c.Add(tasks.Step{
		Op: op, Field: "content", Was: was, Want: "archive with sha256 " + s.digest,
		Do: x.extract(s.digest), Preview: sh.Subshell(x.preview()),
	})
	if s.nobody == nil && s.lacking != "" {
		return c, fmt.Errorf("the host has no %s to unpack %s with: install it first", s.lacking, x.Source)
	}
	return c, s.nobody
}

// Sample simulates an archive that has not been extracted yet.
func (x Extracted) Sample() (before, after string) {
	archive := "file 644 0:0 root:root\n"
	sum := strings.Repeat("0", 64)
	return archive + "absent\nsource " + sum + "\n",
		archive + "directory " + mode.Octal(x.mode()) + " 0:0 root:root\nsource " + sum + "\nstamp " + sum + " " + x.recipe() + "\n"
}

// kept returns the paths in Keep, one per line.
func (x Extracted) kept() string {
	return strings.Join(slices.Sorted(slices.Values(x.Keep)), "\n")
}
