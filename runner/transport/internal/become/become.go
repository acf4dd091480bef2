// Package become starts shells as another user, through sudo, su or doas.
//
// It supplies the command and handles the exchange until the shell is ready. The
// transport starts the command, so all transports switch users in the same way.
package become

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Start starts a command, given as its words.
type Start func(ctx context.Context, words []string) (*transport.Shell, error)

// Shell starts sh as the user that b names, or as the login user if b is not
// enabled. If the method's program can be told not to ask for a password and b has
// none, it returns at once: all input is the shell's. Otherwise it waits until the
// shell stands, so that the password can only ever reach that program. A refusal shows as
// the end of the shell's output and a [*transport.BecomeError] from its Wait.
//
// A password that has started no shell is not sent again; see [password.With].
//
// A login shell may start another program instead of the command, from one of
// its own files or because the server says so. If that is a shell, it is asked
// who it is before it gets any of the caller's program.
func Shell(ctx context.Context, b inventory.Become, m *Memory, start Start) (*transport.Shell, error) {
	return shell(ctx, b, m, start, false)
}

// ErrAsked says that the method wants a password that the host must not get.
var ErrAsked = errors.New("the become method asks for a password")

// ShellWithout is [Shell] for a host that must not get the password of b, which
// has one. It returns [ErrAsked] if it is asked for.
func ShellWithout(ctx context.Context, b inventory.Become, m *Memory, start Start) (*transport.Shell, error) {
	return shell(ctx, b, m, start, true)
}

func shell(ctx context.Context, b inventory.Become, m *Memory, start Start, withheld bool) (*transport.Shell, error) {
	if !b.Enabled {
		return start(ctx, []string{"sh"})
	}
	s, err := newAttempt(b, withheld)
	if err != nil {
		return nil, err
	}
	s.login = password.From(ctx)
	s.known = s.login.Refusal(b)
	if s.known != nil && !withheld {
		switch s.method {
		case "su":
			return nil, s.wrong(s.known.Detail, "")
		case "doas":
			s.password = "" // a rule may need none
		}
	}
	s.memory, s.terminal = m, s.method == "" && m.requiresTerminal.Load()
	shell, err := s.run(ctx, start)
	if err == errTerminal {
		s.terminal = true
		if s.typed() && !typable(s.password) {
			return nil, errors.New("become: the password contains a control character, which a terminal would not pass on")
		}
		return s.run(ctx, start)
	}
	return shell, err
}

// attempt is one way to the shell of another user.
type attempt struct {
	become     inventory.Become
	method     string // empty for sudo
	exe, flags []string
	user       string
	password   string
	always     bool // even for the login user
	withheld   bool // the host must not get the password
	terminal   bool // the program gets one, to ask for the password or because of requiretty
	login      password.Login
	known      *password.Refusal // from an earlier attempt; may be nil
	memory     *Memory
	nonce      string // makes the marks of this call unlike any other output
}

func newAttempt(b inventory.Become, withheld bool) (*attempt, error) {
	s := &attempt{become: b, method: b.Method, user: cmp.Or(b.User, "root"), password: string(b.Password), always: b.Always, withheld: withheld, nonce: rand.Text()}
	if s.method == "sudo" {
		s.method = ""
	}
	var exeErr, flagsErr error
	s.exe, exeErr = shellwords.Split(b.Exe, false)
	s.flags, flagsErr = shellwords.Split(b.Flags, false)
	if err := cmp.Or(exeErr, flagsErr); err != nil {
		return nil, fmt.Errorf("become: the program or its flags: %w", err)
	}
	if len(s.exe) == 0 {
		s.exe = []string{s.name()}
	}
	return s, s.check()
}

func (s *attempt) name() string { return cmp.Or(s.method, "sudo") }

// typed reports whether the password goes through the terminal. sudo reads it from its input.
func (s *attempt) typed() bool { return s.terminal && s.method != "" }

// attends reports whether the program may prompt. su cannot be told not to. sudo can, but some
// releases then count a failure for the account, so it is told that only until it has needed a password.
func (s *attempt) attends() bool {
	return s.password != "" || s.method == "su" || s.method == "" && s.known != nil
}

func (s *attempt) run(ctx context.Context, start Start) (*transport.Shell, error) {
	inner, err := start(ctx, s.words())
	if err != nil {
		return nil, err
	}
	switch {
	case s.attends():
		return s.attended(ctx, inner, start)
	case s.method == "" && !s.terminal:
		return s.tentatively(inner, start), nil
	}
	return s.unattended(inner), nil
}

func (s *attempt) refused(why transport.BecomeReason, stderr string) error {
	if why == transport.PasswordNeeded && s.known != nil && s.become.Password != "" {
		return s.wrong(s.known.Detail, stderr)
	}
	return &transport.BecomeError{User: s.user, Reason: why, Stderr: stderr, Method: s.method}
}

func (s *attempt) wrong(detail, stderr string) error {
	return &transport.BecomeError{User: s.user, Reason: transport.PasswordWrong, Stderr: stderr, Method: s.method, Detail: detail}
}

// started follows the prefix in the mark of [attempt.announce].
const started = "p"

// announce is a command that prints the ID of the shell that is about to become the method's program.
// Nothing before it on standard error is a prompt.
func (s *attempt) announce() string { return "echo " + s.prefix() + started + "$$ >&2" }

// mark is a command that prints a progress marker.
func (s *attempt) mark(at stage) string { return "echo " + s.prefix() + string(at) }

// prefix is what all marks begin with.
func (s *attempt) prefix() string { return "hrun-" + s.nonce + "-" }

// prompt returns sudo's password prompt. It contains no percent sign, which sudo would
// expand.
func (s *attempt) prompt() string { return "hrun-password-" + s.nonce + ":" }

// same returns a condition that succeeds if the shell runs as the user $1.
func (s *attempt) same() string {
	switch {
	case s.user == "root":
		return `[ "$(id -u)" = 0 ]`
	case strings.HasPrefix(s.user, "#"):
		return `[ "#$(id -u)" = "$1" ]`
	}
	return `[ "$(id -un)" = "$1" ]`
}

// question is the first line of the input. The command skips it. A shell of any
// family that runs in its place answers it, and ends if it is another user's.
func (s *attempt) question() string {
	return fmt.Sprintf("sh -c 'if %s; then %s; else %s; exit 1; fi' sh '%s' || exit 1\n", s.same(), s.mark(ready), s.mark(replaced), s.user)
}

// check refuses what could not be passed through a login shell unchanged, or
// would be taken for an option or for more than a line.
func (s *attempt) check() error {
	const unsafe = "'!\\\n\x00"
	if s.method != "" && s.method != "su" && s.method != "doas" {
		return fmt.Errorf("become: method %q is not supported; use sudo, su or doas", s.method)
	}
	if strings.ContainsAny(s.user, unsafe) || s.user[0] == '-' {
		return fmt.Errorf("become: user name %q contains an invalid character", s.user)
	}
	for _, word := range slices.Concat(s.exe, s.flags) {
		if strings.ContainsAny(word, unsafe) {
			return fmt.Errorf("become: %q contains a character that not all login shells pass on", word)
		}
	}
	if strings.ContainsAny(s.password, "\n\x00") {
		return fmt.Errorf("become: the password for %s contains a line break or a NUL", s.name())
	}
	return nil
}
