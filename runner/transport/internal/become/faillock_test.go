package become_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// counting is a sudo-rs under pam_faillock, which counts a failure whenever it has wanted a password
// and has not got the right one. It runs $refuse after each.
const counting = `trap '' HUP PIPE
[ "$1" != -n ] || { echo failure >>$dir/count; echo "sudo-rs: $says" >&2; exit 1; }
[ "$1" = -p ] || shift
for attempt in 1 2 3; do
	printf '[sudo: %s] Password: ' "$2" >&2
	IFS= read -r password
	[ "$password" = right ] && break
	echo failure >>$dir/count
	eval "$refuse"
	[ $attempt != 3 ] || exit 1
done
`

// account opens shells as one run does.
type account struct {
	*testing.T
	ctx    context.Context
	dir    string
	dialer transport.Dialer
}

func newAccount(t *testing.T, sudo string) account {
	dir := standIn(t, sudo)
	ctx := password.With(t.Context(), (&password.Refusals{}).Of(inventory.Host{Name: "here"}))
	return account{t, ctx, dir, local.Dialer{}}
}

func (a account) dial(b inventory.Become) transport.Conn {
	b.Enabled = true
	c, err := a.dialer.Dial(a.ctx, inventory.Host{Connection: inventory.Connection{Become: b}})
	if err != nil {
		a.Fatal(err)
	}
	a.Cleanup(func() { _ = c.Close() })
	return c
}

// become returns the error of a shell that does nothing.
func (a account) become(b inventory.Become) error {
	s, err := a.dial(b).Shell(a.ctx)
	if err != nil {
		return err
	}
	_ = s.Stdin.Close()
	_, _ = io.Copy(io.Discard, s.Stdout)
	_, _ = io.Copy(io.Discard, s.Stderr)
	return s.Wait()
}

func (a account) isRefused(err error, why transport.BecomeReason) {
	a.Helper()
	if refused, ok := errors.AsType[*transport.BecomeError](err); !ok || refused.Reason != why {
		a.Errorf("got %v, want %q", err, why)
	}
}

// hasFailures waits until no sudo is left, and compares the count.
func (a account) hasFailures(want int) {
	a.Helper()
	if _, _, err := run(a.T, inventory.Become{}, "flock "+a.dir+" true\n"); err != nil {
		a.Fatal(err)
	}
	count, _ := os.ReadFile(filepath.Join(a.dir, "count"))
	if got := strings.Count(string(count), "\n"); got != want {
		a.Errorf("the host has counted %d failures, want %d", got, want)
	}
}

// running lets [account.hasFailures] wait for a sudo.
const running = "exec 9<$dir; flock -s 9\n"

func TestOneMistypedPasswordIsOneFailure(t *testing.T) {
	for name, sudo := range map[string]string{
		"asks again":    running + `refuse=:` + "\n" + counting,
		"unknown words": running + `refuse='echo "sudo-rs: PAM error: Permission denied" >&2; exit 1'` + "\n" + counting,
		"no words":      running + `refuse='exit 1'` + "\n" + counting,
		"on a terminal": running + requireTTY + `refuse=:` + "\n" + counting,
		"in a wrapper":  running + `refuse=:` + "\n(" + counting + ") || exit\n",
	} {
		t.Run(name, func(t *testing.T) {
			a := newAccount(t, sudo+obey)
			for _, user := range []string{other, other, "backup"} {
				a.isRefused(a.become(inventory.Become{User: user, Password: "wrong"}), transport.PasswordWrong)
			}
			if err := a.become(inventory.Become{User: other, Password: "right"}); err != nil {
				t.Errorf("the right password: %v", err)
			}
			a.hasFailures(1)
		})
	}
}

func TestPresumedRefusalQuotesTheProgram(t *testing.T) {
	a := newAccount(t, `refuse='echo "sudo-rs: PAM error: Permission denied" >&2; exit 1'`+"\n"+counting)
	const want = `cannot become app: the password is wrong (presumably: sudo printed "sudo-rs: PAM error: Permission denied")`
	if err := a.become(inventory.Become{User: other, Password: "wrong"}); err == nil || err.Error() != want {
		t.Errorf("the error is %v", err)
	}
}

func TestMissingPasswordIsOneFailure(t *testing.T) {
	for says, why := range map[string]transport.BecomeReason{
		"interactive authentication is required": transport.PasswordNeeded,
		"PAM error: Permission denied":           transport.BecomeFailed,
	} {
		a := newAccount(t, running+"says='"+says+"'\n"+counting+obey)
		a.isRefused(a.become(inventory.Become{User: other}), why)
		for range 2 {
			a.isRefused(a.become(inventory.Become{User: other}), transport.PasswordNeeded)
		}
		a.hasFailures(1)
	}
}

func TestUnansweredSuCountsNoFailure(t *testing.T) {
	a := newAccount(t, running+`trap '' HUP PIPE; printf 'Password: ' >&2; read -r password; echo failure >>$dir/count; exit 1`)
	a.isRefused(a.become(inventory.Become{User: other, Method: "su", Exe: filepath.Join(a.dir, "sudo")}), transport.PasswordNeeded)
	a.hasFailures(0)
}

func TestTerminalSendsOneMistypedPassword(t *testing.T) {
	a := newAccount(t, running+counting+obey)
	c := a.dial(inventory.Become{User: other, Password: "wrong"}).(interface {
		Session(context.Context, oneoff.Session) (*transport.Shell, error)
	})
	_, err := c.Session(a.ctx, oneoff.Session{Become: true, Terminal: &oneoff.Terminal{Script: "true"}})
	a.isRefused(err, transport.PasswordWrong)
	a.hasFailures(1)
}

// A refusal that only a right password gets must not fail later tasks.
func TestRightPasswordOutlastsOtherRefusals(t *testing.T) {
	for says, why := range map[string]transport.BecomeReason{
		"echo \"Sorry, user ops is not allowed to execute 'sh' as backup\" >&2": transport.NotAllowed,
		"echo This account is currently not available.":                         transport.BecomeFailed,
	} {
		a := newAccount(t, ask+`[ "$5" != backup ] || { `+says+"; exit 1; }\n"+obey)
		a.isRefused(a.become(inventory.Become{User: "backup", Password: "right"}), why)
		if err := a.become(inventory.Become{User: other, Password: "right"}); err != nil {
			t.Errorf("after %s: %v", says, err)
		}
	}
}
