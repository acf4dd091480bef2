// Package git checks out git repositories.
package git

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
)

// Checkout ensures that a directory holds a given version of a repository,
// using git(1) on the host. HEAD is always detached.
//
// If Version is a full commit hash, the probe does not contact the remote. A
// branch or tag is resolved on every run, and counts as a change if it has
// moved.
//
// The first checkout is staged next to the directory and appears atomically, unless
// that is a mount point or has a group that hrun could not give to a new one. An
// empty directory keeps its mode and group if the user owns it.
//
// Later updates happen in place, and fail if git cannot write or remove a file. The next
// run finishes an interrupted one; that may need Force if it stopped while adding or removing
// a submodule. After a crash, git may ask you to remove its index.lock first.
//
// Unless Force is set, modified tracked files cause a [DirtyError], and so do
// commits that were made in the directory if no branch or tag leads to them.
// Untracked and ignored files are left alone: if the new version would overwrite
// one, the task fails and git names it. The same applies to submodules if
// Submodules is set; those that the new version lacks lose their tracked files.
//
// Path may be a trusted symbolic link to a directory; see package file.
//
// With an http:// URL, anyone on the network can tamper with a branch or tag.
// The task warns about this, except for loopback addresses.
//
// git never prompts for a password, so the user needs a key and a known host in
// ~/.ssh, or a credential helper. core.sshCommand is taken from the user's or the
// system's configuration, never from the repository's. Hooks and file system
// monitors are disabled.
// git 2.35.2 and later rejects a repository owned by another user, even if hrun
// became root through sudo.
type Checkout struct {
	URL     string // https://, http://, ssh://, file:// or [user@]host:path; shown in output, so no password
	Path    string // absolute; its parent must exist
	Version string // a branch, a tag, or a full commit hash (40 or 64 digits)

	// User runs git and owns the directory; empty means the user that hrun runs
	// as.
	User string

	Force      bool          // discard changes to tracked files, and local commits
	Depth      int           // number of commits to fetch; 0 means all, but a shallow clone stays shallow
	Submodules bool          // also check out submodules, recursively
	Within     time.Duration // fetch timeout, in whole seconds; 0 means 10 minutes; at most 24 hours
}

var (
	_ tasks.Task    = Checkout{}
	_ tasks.Sampler = Checkout{}
)

// ErrNoGit reports that git is not installed. An earlier task may still install
// it.
var ErrNoGit = errors.New("git is not installed")

// DirtyError reports that a checkout would lose changes to tracked files, local
// commits or, even with Force, untracked files.
type DirtyError struct {
	Path  string
	Files []string // the first few, in git status --porcelain format

	// Untracked means that the files are untracked and block a tracked path: a
	// file in place of a directory, or vice versa. Files then holds only their
	// names.
	Untracked bool

	// Commits lists the first few local commits, each as its abbreviated hash and
	// subject. Files is then empty.
	Commits []string
}

func (e *DirtyError) Error() string {
	if len(e.Commits) > 0 {
		return fmt.Sprintf("%s has commits that would be lost: %s; push them, keep them with git branch, or use Force", e.Path, strings.Join(e.Commits, ", "))
	}
	if e.Untracked {
		return fmt.Sprintf("%s has untracked files in the way of tracked ones: %s; move them away", e.Path, strings.Join(e.Files, ", "))
	}
	return fmt.Sprintf("%s has changes that would be lost: %s; commit and push them, or use Force", e.Path, strings.Join(e.Files, ", "))
}

// RemoteError reports that the remote is unreachable or does not have the
// version.
type RemoteError struct{ URL, Cause string }

func (e *RemoteError) Error() string { return e.URL + ": " + e.Cause }

// UnknownUserError reports that the user does not exist. An earlier task may
// still create it.
type UnknownUserError struct{ User string }

func (e *UnknownUserError) Error() string { return "there is no user " + e.User }

var (
	commitForm  = lazyregexp.New(`^([0-9a-f]{40}|[0-9a-f]{64})$`)
	versionForm = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9._/+@-]*$`)
	scpForm     = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]*@[A-Za-z0-9][A-Za-z0-9.-]*:[^\s]+$`)

	// aliasForm is scpForm without a user. It excludes URLs, git's "ext::COMMAND",
	// and "user:password@host".
	aliasForm = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.-]*:/?[^\s/:@][^\s@]*$`)
	schemes   = lazyregexp.New(`^(?i:https?|ssh|file|git):`)

	// tokenForm matches access tokens, which forges accept in place of a user name.
	tokenForm = lazyregexp.New(`^(gh[a-z]_|github_pat_|gl[a-z]+-.{20})|[A-Za-z0-9]{28}`)
)

// Validate checks the URL, path, version, user, depth and timeout.
func (c Checkout) Validate() error {
	errs := []error{file.CheckPath(c.Path), checkURL(c.URL), runas.Check(c.User)}
	if !versionForm().MatchString(c.Version) || strings.Contains(c.Version, "..") || strings.Contains(c.Version, "//") || strings.HasSuffix(c.Version, "/") || strings.HasSuffix(c.Version, ".lock") {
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
	if scpForm().MatchString(address) || aliasForm().MatchString(address) && !schemes().MatchString(address) {
		return nil
	}
	u, err := url.Parse(address)
	if err != nil {
		return fmt.Errorf("%q is not a repository URL", address)
	}
	_, password := u.User.Password()
	switch {
	case password, u.Scheme != "ssh" && isToken(u.User.Username()):
		return errors.New("do not put a password or token in the URL; configure a git credential helper on the host")
	case strings.ContainsFunc(address, func(r rune) bool { return r <= ' ' || r == 0x7f }):
		return fmt.Errorf("URL %q contains white space", address)
	case u.Scheme == "file" && u.User == nil && u.Host == "" && path.IsAbs(u.Path):
		return nil
	case (u.Scheme == "https" || u.Scheme == "http" || u.Scheme == "ssh") && u.Hostname() != "" && u.Hostname()[0] != '-':
		return nil
	}
	return fmt.Errorf("%q is not a repository URL: want https://, ssh://, file:/// or [user@]host:path", address)
}

// isToken reports whether a user name looks like an access token.
func isToken(user string) bool {
	return tokenForm().MatchString(user) || len(user) >= 20 && strings.ContainsAny(user, "0123456789")
}

// insecure returns a warning for an unauthenticated server, or "". A commit
// hash is safe regardless, since it is a digest of the content.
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

func (c Checkout) pinned() bool { return commitForm().MatchString(c.Version) }

// Plan compares the URL, commit, tag, tracked files and submodules.
func (c Checkout) Plan(got string) (change tasks.Change, err error) {
	if err := c.Validate(); err != nil {
		return change, err
	}
	change.Warning = warning.GitOverHTTP.Label(c.insecure())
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
		change.Warning = warning.Join(change.Warning, opens(c.Path, s.lostMode))
		change.Add(tasks.Step{
			Op: tasks.Create, Field: "commit", Was: "absent", Want: want, Do: c.clone(ref, want),
			Summary: tasks.Summary{Planned: "would clone", Done: "cloned"},
		})
		return change, nil
	}
	if len(s.dirty) > 0 && !c.Force {
		return change, &DirtyError{Path: c.Path, Files: s.dirty}
	}
	if len(s.local) > 0 && !c.Force {
		return change, &DirtyError{Path: c.Path, Commits: s.local}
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
		return change, nil // the update fixes the rest too
	}
	if s.untagged {
		change.Differ("tag", "not fetched", c.Version, update)
	}
	if s.halfDone {
		change.Differ("update", "interrupted", "finished", update)
	}
	if len(s.dirty) > 0 {
		change.Differ("files", strings.Join(s.dirty, ", "), "as in the commit", update)
	}
	if len(s.submodules) > 0 {
		change.Differ("submodules", "other commits of "+strings.Join(s.submodules, ", "), "as in the commit", update)
	}
	return change, nil
}

// opens returns a warning if a directory of this mode is closed to some users. An empty mode has none.
func opens(dir, was string) string {
	if mode.Opens(dir, was, "755") == "" {
		return ""
	}
	return warning.DefaultMode.Labelf("%s goes from mode %s to 755 as it gets another owner; to keep its mode, give it to the checkout's user first", dir, was)
}

// Sample simulates a directory that does not exist yet.
func (c Checkout) Sample() (before, after string) {
	commit, remote := c.Version, ""
	if !c.pinned() {
		commit = strings.Repeat("0", 40)
		remote = "remote " + commit + "\trefs/heads/" + c.Version + "\n"
	}
	return "absent\n" + remote, "directory 755 0:0 root:root\n" + remote + "repository\norigin same\nhead " + commit + "\n"
}
