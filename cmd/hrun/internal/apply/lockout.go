package apply

import (
	"cmp"
	"time"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
)

// LoginTest are the flags for the new login that ends an undo or a prune.
type LoginTest struct {
	skip    bool
	timeout time.Duration // 0 means the default
}

// Register adds the flags. What names the work that the login follows.
func (f *LoginTest) Register(fs *pflag.FlagSet, what string) {
	fs.BoolVar(&f.skip, "no-login-test", false, "keep "+what+" without testing that a new login still works")
	fs.DurationVar(&f.timeout, "lockout-timeout", 0, "how long a host waits for a new login before it takes its changes back (default: 1m)")
}

// Validate returns an error for conflicting or out-of-range flags.
func (f *LoginTest) Validate() error {
	const shortest = 5 * time.Second
	switch {
	case f.timeout == 0:
	case f.skip:
		return cmderr.Usagef("choose one of --lockout-timeout and --no-login-test")
	case f.timeout < shortest:
		return cmderr.Usagef("--lockout-timeout %s leaves no time for a new login; the minimum is %s", f.timeout, shortest)
	}
	return nil
}

// Within returns how long a host waits for the login, or 0 if there is none.
func (f *LoginTest) Within() time.Duration {
	if f.skip {
		return 0
	}
	return cmp.Or(f.timeout, time.Minute)
}

// lockoutFlags make hosts undo a run that locks hrun out.
type lockoutFlags struct {
	undo bool
	test LoginTest
}

func (f *lockoutFlags) register(fs *pflag.FlagSet) {
	fs.BoolVar(&f.undo, "undo-on-lockout", false, "make each changed host undo the run unless a new login works after its handlers; requires hrun_record. With --check, name what it could not reverse")
	f.test.Register(fs, "the removals of a prune")
}

func (f *lockoutFlags) validate() error {
	if f.test.skip && f.undo {
		return cmderr.Usagef("choose one of --undo-on-lockout and --no-login-test")
	}
	return f.test.Validate()
}

// requireUse returns an error for a flag that has no effect on the run.
func (f *lockoutFlags) requireUse(prunes bool) error {
	switch {
	case f.test.skip && !prunes:
		return cmderr.Usagef("--no-login-test requires --prune")
	case f.test.timeout != 0 && !f.undo && !prunes:
		return cmderr.Usagef("--lockout-timeout requires --undo-on-lockout or --prune")
	}
	return nil
}

// within returns the value for [runner.Options.UndoOnLockout].
func (f *lockoutFlags) within() time.Duration {
	if !f.undo {
		return 0
	}
	return f.test.Within()
}
