package apply

import (
	"cmp"
	"time"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
)

// lockoutFlags make hosts undo a run that locks hrun out.
type lockoutFlags struct {
	undo    bool
	timeout time.Duration // 0 means the default
}

func (f *lockoutFlags) register(fs *pflag.FlagSet) {
	fs.BoolVar(&f.undo, "undo-on-lockout", false, "make each changed host undo the run unless a new login works after its handlers; requires hrun_record. With --check, name what it could not reverse")
	fs.DurationVar(&f.timeout, "lockout-timeout", 0, "with --undo-on-lockout, how long a host waits for the control node before it undoes the run (default: 1m)")
}

func (f *lockoutFlags) validate() error {
	const shortest = 5 * time.Second
	switch {
	case f.timeout == 0:
	case !f.undo:
		return cmderr.Usagef("--lockout-timeout requires --undo-on-lockout")
	case f.timeout < shortest:
		return cmderr.Usagef("--lockout-timeout %s leaves no time for a new login; the minimum is %s", f.timeout, shortest)
	}
	return nil
}

// within returns the value for [runner.Options.UndoOnLockout].
func (f *lockoutFlags) within() time.Duration {
	if !f.undo {
		return 0
	}
	return cmp.Or(f.timeout, time.Minute)
}
