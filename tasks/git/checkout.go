// Package git holds the task that checks a repository out.
package git

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/as"
)

// Checkout wants a directory to hold a version of a repository, by git(1) of
// the host. What is checked out is a commit, never a branch: HEAD is detached.
//
// If Version is a full commit, nobody is asked for it but the directory. If it
// is a branch or a tag, the probe asks the repository on every run which commit
// that is; a branch that has moved is a change, and so is a tag that has.
//
// The first time all is fetched beside the directory, which then appears at
// once; later git changes it file by file. A file that git tracks and that was
// changed on the host is a [DirtyError] unless Force is set. Other files are left
// alone, including those that git ignores. If the new version has a file of the
// same name, the task fails, and git says which one to move away. All of that holds
// for the files of submodules as well, if Submodules is set.
//
// Path may be a symbolic link to a directory, if it is one that tasks follow: see
// package file.
//
// With an http:// address, anyone on the network can change what a branch or a tag
// is. The task warns of that, unless the address is on the host itself.
//
// Git asks nobody for a password. What it needs is for the user to have on the
// host: a key and a known host in ~/.ssh, or a credential helper. It runs no
// hooks and no file system monitor, and from 2.35.2 on refuses a repository that
// belongs to another user, also where hrun came to be root by sudo.
type Checkout struct {
	URL     string // https://, http://, ssh:// and file:// addresses, or user@host:path; shown, so without a password
	Path    string // absolute; the directory that it lies in must exist
	Version string // a branch, a tag, or all 40 or 64 digits of a commit

	// User runs git and owns the directory; empty means as whom hrun works.
	User string

	Force      bool          // discard changes of files that git tracks
	Depth      int           // fetch only so many commits of the history; 0 means all
	Submodules bool          // check out submodules as well, and theirs
	Within     time.Duration // for what is fetched; 0 means 10 minutes; at most 24 hours; whole seconds
}

var (
	_ tasks.Task    = Checkout{}
	_ tasks.Sampler = Checkout{}
)

// ErrNoGit says that git is not installed. An earlier task may be about to do
// that.
var ErrNoGit = errors.New("git is not installed")

// DirtyError says that files would be lost: files that git tracks and that were
// changed on the host or, even with Force, files that it does not track.
type DirtyError struct {
	Path  string
	Files []string // the first of them, as git status --porcelain prints them

	// Untracked says that git does not track the files: each has the name of a
	// directory that git tracks, or lies in a directory with the name of a file
	// that it tracks. Files then has only their names.
	Untracked bool
}

func (e *DirtyError) Error() string {
	if e.Untracked {
		return fmt.Sprintf("%s has untracked files in the way of tracked ones: %s; move them away", e.Path, strings.Join(e.Files, ", "))
	}
	return fmt.Sprintf("%s has changes that would be lost: %s; commit them elsewhere, or use Force", e.Path, strings.Join(e.Files, ", "))
}

// RemoteError says that the repository could not be asked, or has no such
// version.
type RemoteError struct{ URL, Cause string }

func (e *RemoteError) Error() string { return e.URL + ": " + e.Cause }

// UnknownUserError says that the host has no such user. An earlier task may be
// about to make it.
type UnknownUserError struct{ User string }

func (e *UnknownUserError) Error() string { return "there is no user " + e.User }

var (
	commitForm  = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)
	versionForm = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9._/+@-]*$`)
	scpForm     = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*:[^\s]+$`)
)

// Validate reports an address, a path, a version or a user that cannot be.
func (c Checkout) Validate() error {
	errs := []error{file.CheckPath(c.Path), checkURL(c.URL), as.Check(c.User)}
	if !versionForm.MatchString(c.Version) || strings.Contains(c.Version, "..") || strings.Contains(c.Version, "//") || strings.HasSuffix(c.Version, "/") || strings.HasSuffix(c.Version, ".lock") {
		errs = append(errs, fmt.Errorf("%q is not a valid branch, tag or commit", c.Version))
	}
	if c.Depth < 0 {
		errs = append(errs, fmt.Errorf("cannot fetch %d commits: Depth must not be negative", c.Depth))
	}
	if c.Within < 0 || c.Within > 24*time.Hour {
		errs = append(errs, fmt.Errorf("invalid fetch timeout %v: Within must be between 0 and 24h", c.Within))
	}
	return errors.Join(errs...)
}

func checkURL(address string) error {
	if scpForm.MatchString(address) {
		return nil
	}
	u, err := url.Parse(address)
	if err != nil {
		return fmt.Errorf("%q is not a repository URL", address)
	}
	_, password := u.User.Password()
	switch {
	case password, u.User != nil && u.Scheme != "ssh":
		return errors.New("do not put a password or token in the URL; configure a git credential helper on the host")
	case strings.ContainsFunc(address, func(r rune) bool { return r <= ' ' || r == 0x7f }):
		return fmt.Errorf("URL %q contains white space", address)
	case u.Scheme == "file" && u.Host == "" && path.IsAbs(u.Path):
		return nil
	case (u.Scheme == "https" || u.Scheme == "http" || u.Scheme == "ssh") && u.Hostname() != "" && u.Hostname()[0] != '-':
		return nil
	}
	return fmt.Errorf("%q is not a repository URL: want https://, ssh://, file:/// or user@host:path", address)
}

// insecure says what is wrong with an address whose server cannot prove who it is, or "".
// A commit is safe all the same: its name is a digest of its content.
func (c Checkout) insecure() string {
	u, err := url.Parse(c.URL)
	if err != nil || u.Scheme != "http" || c.pinned() {
		return ""
	}
	if ip, err := netip.ParseAddr(u.Hostname()); u.Hostname() == "localhost" || err == nil && ip.IsLoopback() {
		return ""
	}
	return "anyone on the network can change what is fetched from " + c.URL + "; use https://, or set Version to a full commit hash"
}

func (c Checkout) String() string { return "git " + c.Path }

func (c Checkout) pinned() bool { return commitForm.MatchString(c.Version) }

// Plan compares the address, the commit, the files that git tracks, and the
// submodules.
func (c Checkout) Plan(got string) (change tasks.Change, err error) {
	if err := c.Validate(); err != nil {
		return change, err
	}
	change.Warning = c.insecure()
	s, err := c.parse(got)
	if err != nil {
		return change, err
	}
	if s.path != c.Path {
		c.Path = s.path
		if err := c.Validate(); err != nil {
			return change, err
		}
	}
	ref, want, err := c.wanted(s)
	if err != nil {
		return change, err
	}
	if s.absent {
		change.Differ("commit", "absent", want, c.clone(ref, want))
		return change, nil
	}
	if len(s.dirty) > 0 && !c.Force {
		return change, &DirtyError{Path: c.Path, Files: s.dirty}
	}
	if len(s.obstacles) > 0 {
		return change, &DirtyError{Path: c.Path, Files: s.obstacles, Untracked: true}
	}
	if !s.origin {
		change.Differ("origin", "another address", c.URL, c.as(inRepository(c.Path)+c.setOrigin()))
	}
	update := c.as(inRepository(c.Path) + c.fetch(ref, want))
	change.Differ("commit", cmp.Or(s.head, "none"), want, update)
	if s.head != want {
		return change, nil // that cures the rest as well
	}
	if len(s.dirty) > 0 {
		change.Differ("files", strings.Join(s.dirty, ", "), "as in the commit", update)
	}
	if len(s.submodules) > 0 {
		change.Differ("submodules", "other commits of "+strings.Join(s.submodules, ", "), "as in the commit", update)
	}
	return change, nil
}

// Sample is of a directory that is absent first.
func (c Checkout) Sample() (before, after string) {
	commit, remote := c.Version, ""
	if !c.pinned() {
		commit = strings.Repeat("0", 40)
		remote = "remote " + commit + "\trefs/heads/" + c.Version + "\n"
	}
	return "absent\n" + remote, "directory 755 0:0 root:root\n" + remote + "repository\norigin same\nhead " + commit + "\n"
}
