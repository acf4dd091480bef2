package recipes

import "time"

// Unreachable is the policy for a host that cannot be connected to in time, or
// that refuses the login. Except for [AwaitUnreachable] and [AwaitBoot], it does not
// apply to later failures. The zero value means "not set": a stage inherits its recipe's
// policy, and a recipe defaults to [FailUnreachable].
type Unreachable struct {
	kind unreachable
	wait time.Duration
	boot bool
}

type unreachable int

const (
	unsettled unreachable = iota
	fails
	skips
	passes
)

// FailUnreachable treats an unreachable host as failed.
func FailUnreachable() Unreachable { return Unreachable{kind: fails} }

// SkipUnreachable continues without the host, also in rolling updates and later
// stages. The host is reported as unreachable, but counts toward neither
// [Stage.MaxFail] nor the exit status. Use it for hosts that may be powered
// off.
func SkipUnreachable() Unreachable { return Unreachable{kind: skips} }

// PassUnreachable treats the host as failed, but does not count it toward
// [Stage.MaxFail]: other hosts continue as if it had failed in a later stage.
// Use it for read-only stages, in which one unreachable host is not a reason to
// stop the rest.
func PassUnreachable() Unreachable { return Unreachable{kind: passes} }

// AwaitUnreachable retries, with a backoff of up to 30 seconds, until d has
// passed since the first attempt; then the host fails. An attempt in progress
// may finish. Each time an established connection is lost, as in a reboot, hrun
// again waits up to d, unless a change was running that must not be retried.
func AwaitUnreachable(d time.Duration) Unreachable { return Unreachable{kind: fails, wait: d} }

// AwaitBoot is like [AwaitUnreachable], but fails at once if the host responds and
// refuses the login, or shows the wrong host key.
func AwaitBoot(d time.Duration) Unreachable { return Unreachable{kind: fails, wait: d, boot: true} }

// RetriesLogin reports whether a refused login or a wrong host key is retried.
func (u Unreachable) RetriesLogin() bool { return u.wait > 0 && !u.boot }

// IsSet reports whether the policy is set, that is, not the zero value.
func (u Unreachable) IsSet() bool { return u.kind != unsettled }

// Skips reports whether the policy is [SkipUnreachable].
func (u Unreachable) Skips() bool { return u.kind == skips }

// Passes reports whether the policy is [PassUnreachable].
func (u Unreachable) Passes() bool { return u.kind == passes }

// Wait returns how long to retry connecting; 0 means a single attempt.
func (u Unreachable) Wait() time.Duration { return u.wait }
