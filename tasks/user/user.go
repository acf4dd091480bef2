package user

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// User ensures that a user exists in /etc/passwd. A zero field leaves that
// property unchanged, or uses the useradd(8) default for a new user.
//
// The UID and home directory cannot change while the user has running
// processes: Plan returns a [BusyError].
//
// To finish an interrupted change of UID or Group, the next run briefly gives the
// user the old one again, so the old UID must still be free, and the old group
// must exist. It fails for a new home that was only filled in part.
type User struct {
	Name string
	UID  int64 // 0 means any; changing it updates only the files in the home directory

	// Group is the primary group, by name or GID. For a new user, empty means a
	// group with the user's name, which is created if needed.
	Group  string
	Groups Membership // supplementary groups; they must exist

	// DefaultGroup leaves the primary group of a new user without Group to useradd(8), as Ansible
	// does. If a group with the user's name exists, the user then gets the host's default group.
	DefaultGroup bool

	Home       string // changing it does not move existing files
	CreateHome bool   // create a missing home directory from /etc/skel, with the mode that login.defs(5) sets
	Shell      string // absolute path; not checked for existence
	Comment    string // often the full name, the "GECOS" field of passwd(5)

	// Password is a crypt(5) hash, such as the output of "openssl passwd -6".
	// It is sent over standard input and never shown. Empty leaves the password
	// unchanged; a new user then cannot log in with a password.
	Password sh.Secret

	// KeepPassword never overwrites an existing password, so Password is only
	// the initial one.
	KeepPassword bool

	Lock    Lock
	Expires string // first day on which the account is disabled, as YYYY-MM-DD, or Never

	System bool // allocate a new user's UID from the system range

	// Absent removes the user; only Name and RemoveHome may be set. Plan
	// returns a [BusyError] if the user has running processes. userdel(8) also
	// removes the group of the same name if it has no other members.
	Absent bool

	// RemoveHome also removes the home directory and mail spool. It has no
	// effect if the user is already gone, unless this task removed the user and
	// failed to remove the home. The next run then tries again, or fails if that
	// is not safe, as for a directory that has been replaced.
	RemoveHome bool

	etc string // empty means /etc
}

// Lock controls whether the password is disabled by a "!" before its hash. A
// locked user can still log in with a key, unless sshd runs without PAM.
type Lock string

// The values of Lock. A user without a password cannot become Unlocked.
const (
	Locked   Lock = "locked"
	Unlocked Lock = "unlocked"
)

// Never is the Expires value for an account that does not expire.
const Never = "never"

var (
	_ tasks.Task      = User{}
	_ tasks.Sampler   = User{}
	_ tasks.Secretive = User{}
)

var (
	groupForm = lazyregexp.New(`^(0|[1-9][0-9]{0,9}|[A-Za-z_][A-Za-z0-9_.-]{0,30}[A-Za-z0-9_.$-]?)$`)
	hashForm  = lazyregexp.New(`^\$[0-9a-z]+\$[!-9;-~]+$`)
)

// Validate checks all fields. Its errors never include the password.
func (u User) Validate() error {
	if u.Absent {
		return errors.Join(checkName("user", u.Name), u.validateAbsent())
	}
	errs := []error{checkName("user", u.Name), checkID(u.UID), u.Groups.validate()}
	if u.Group != "" && !groupForm().MatchString(u.Group) {
		errs = append(errs, fmt.Errorf("%q is not a valid group name or id", u.Group))
	}
	for _, path := range []string{u.Home, u.Shell} {
		if path != "" && (file.CheckPath(path) != nil || strings.Contains(path, ":")) {
			errs = append(errs, fmt.Errorf("%q must be an absolute path without colons", path))
		}
	}
	if strings.ContainsAny(u.Comment, "\x00\n:") {
		errs = append(errs, fmt.Errorf("comment %q contains a colon or a newline", u.Comment))
	}
	if !u.Password.IsZero() && !hashForm().MatchString(u.Password.Reveal()) {
		errs = append(errs, errors.New(`the password is not a crypt(5) hash, which starts with "$": create one with "openssl passwd -6"`))
	}
	if u.KeepPassword && u.Password.IsZero() {
		errs = append(errs, errors.New("KeepPassword requires a Password"))
	}
	if u.RemoveHome {
		errs = append(errs, errors.New("RemoveHome requires Absent"))
	}
	if u.Lock != "" && u.Lock != Locked && u.Lock != Unlocked {
		errs = append(errs, fmt.Errorf("lock is %q, want %q or %q", u.Lock, Locked, Unlocked))
	}
	if day, err := time.Parse(time.DateOnly, u.Expires); (err != nil || day.Unix() < 0) && u.Expires != "" && u.Expires != Never {
		errs = append(errs, fmt.Errorf("expires is %q, want YYYY-MM-DD (1970 or later) or %q", u.Expires, Never))
	}
	return errors.Join(errs...)
}

// String returns "user NAME".
func (u User) String() string { return "user " + u.Name }

func (u User) markers() markers { return markers{u.Name, u.etc} }

// Secrets returns the hash of the password.
func (u User) Secrets() []sh.Secret { return []sh.Secret{u.Password} }
