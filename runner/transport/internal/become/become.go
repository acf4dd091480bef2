// Package become starts shells as another user, through sudo.
//
// It supplies the command and handles the exchange until the shell is ready. The
// transport starts the command, so all transports switch users in the same way.
package become

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Start starts a command, given as its words.
type Start func(words []string) (*transport.Shell, error)

// Shell starts sh as the user that b names, or as the login user if b is not
// enabled. If b has no password it returns at once: sudo must not ask, so
// all input is the shell's. If there is a password it waits until sudo has
// taken it, so that the password can only ever reach sudo. A refusal shows as
// the end of the shell's output and a [*transport.BecomeError] from its Wait.
//
// A login shell may start another program instead of the command, from one of
// its own files or because the server says so. If that is a shell, it is asked
// who it is before it gets any of the caller's program.
func Shell(ctx context.Context, b inventory.Become, start Start) (*transport.Shell, error) {
	return shell(ctx, b, start, false)
}

// ErrAsked says that sudo wants a password that the host must not get.
var ErrAsked = errors.New("sudo asks for a password")

// ShellWithout is [Shell] for a host that must not get the password of b, which
// has one. It returns [ErrAsked] if sudo asks for it.
func ShellWithout(ctx context.Context, b inventory.Become, start Start) (*transport.Shell, error) {
	return shell(ctx, b, start, true)
}

func shell(ctx context.Context, b inventory.Become, start Start, withheld bool) (*transport.Shell, error) {
	if !b.Enabled {
		return start([]string{"sh"})
	}
	s := &sudo{user: b.User, password: string(b.Password), withheld: withheld, nonce: rand.Text()}
	if s.user == "" {
		s.user = "root"
	}
	if err := s.check(); err != nil {
		return nil, err
	}
	inner, err := start(s.words())
	if err != nil {
		return nil, err
	}
	if s.password == "" {
		return s.unattended(inner), nil
	}
	return s.attended(ctx, inner)
}

// sudo is one way to the shell of another user.
type sudo struct {
	user     string
	password string
	withheld bool   // the host must not get the password
	nonce    string // makes the marks of this call unlike any other output
}

// mark is a command that says how far the way is.
func (s *sudo) mark(at stage) string { return "echo " + s.prefix() + string(at) }

// prefix is what all marks begin with.
func (s *sudo) prefix() string { return "hrun-" + s.nonce + "-" }

// prompt returns sudo's password prompt. It contains no percent sign, which sudo would
// expand.
func (s *sudo) prompt() string { return "hrun-password-" + s.nonce + ":" }

// same returns a condition that succeeds if the shell runs as the user $1.
func (s *sudo) same() string {
	switch {
	case s.user == "root":
		return `[ "$(id -u)" = 0 ]`
	case strings.HasPrefix(s.user, "#"):
		return `[ "#$(id -u)" = "$1" ]`
	}
	return `[ "$(id -un)" = "$1" ]`
}

// words is the command. It skips the question, and needs no sudo if the login
// user is the right one. LC_ALL makes sudo's messages those that classify knows.
// No word may hold what quotes do not keep from every login shell.
func (s *sudo) words() []string {
	how := "-n"
	if s.password != "" {
		how = "-S -p " + s.prompt()
	}
	run := s.mark(ready) + "; exec sh"
	return []string{"sh", "-c", fmt.Sprintf(`read -r question; if %s; then %s; fi; %s; exec env LC_ALL=C sudo %s -u "$1" -- sh -c "%s"`,
		s.same(), run, s.mark(asking), how, run), "sh", s.user}
}

// question is the first line of the input. The command skips it. A shell of any
// family that runs in its place answers it, and ends if it is another user's.
func (s *sudo) question() string {
	return fmt.Sprintf("sh -c 'if %s; then %s; else %s; exit 1; fi' sh '%s' || exit 1\n", s.same(), s.mark(ready), s.mark(replaced), s.user)
}

// check refuses what could not be passed through a login shell unchanged, or
// would be taken for more than a line by sudo.
func (s *sudo) check() error {
	if strings.ContainsAny(s.user, "'!\\\n\x00") {
		return fmt.Errorf("become: user name %q contains an invalid character", s.user)
	}
	if strings.ContainsAny(s.password, "\n\x00") {
		return fmt.Errorf("become: the password for sudo contains a line break or a NUL")
	}
	return nil
}
