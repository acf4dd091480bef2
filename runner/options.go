package runner

import (
	"context"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/pool"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Options configure a [Client]. The zero value behaves like the command without flags and
// without a terminal. Functions may be called by several goroutines at once.
type Options struct {
	// Reporter receives the events of every run, with secrets masked. It must be safe for
	// concurrent use if runs overlap. Nil discards the events. The run waits for each call.
	// Once its context is canceled, it drops progress events; other events get one second
	// in all, and the summary one more. A call that blocks that long is the last.
	Reporter report.Reporter

	// Warn receives warnings about the control node, such as an expired certificate or an
	// [*UnencryptedCAError]. Warnings of recipes are events. [Result] lists both kinds.
	Warn func(warning error)

	// Secrets holds the secrets of recipes, the keys of SSH CAs, and what the inventory
	// names with {secret: NAME}. Nil means the store beside the inventory. An inventory
	// that was not read from files has none.
	Secrets secrets.Source

	// Conceal lists further values to mask.
	Conceal []sh.Secret

	// Limit is a host pattern that restricts every run. Empty means all hosts. Hosts
	// outside it still answer the read-only queries that the others depend on.
	Limit string

	// Filter selects tasks by tag or stage. An unknown name is a [*recipes.FilterError].
	Filter recipes.Filter

	// GoRoles has the roles in Go that playbooks and Ansible roles may call, by the role's directory.
	// That may be relative to the working directory, and must have the role's Go files. Each function
	// returns a new role with its defaults.
	GoRoles map[string]func() recipes.Role

	Forks   int             // hosts at a time; 0 means 64
	Tries   int             // attempts at a task without [recipes.Limits]; 0 means one
	Serial  recipes.Batches // for stages without batches or a rolling update; nil means all hosts at once
	MaxFail recipes.Size    // for stages that do not set [recipes.Stage.MaxFail]

	// DialTimeout is for connecting to a host, bastions included; 0 means 10 s plus ssh's
	// ConnectTimeout. A host that makes no progress outside a script for three times as
	// long, and at least 10 s, is lost.
	DialTimeout time.Duration

	LockWait    time.Duration // for hosts that other runs have locked; at least 3 s
	FactTimeout time.Duration // for one fact; 0 means 30 s
	TaskTimeout time.Duration // for one script; 0 means an hour for tasks and no limit for Exec; negative means no limit

	// UndoOnLockout, if positive, makes each changed host undo the run unless a new login works after its
	// handlers. It is how long the host waits without contact to the run, and at least 5 s. If a host does
	// undo the run, that stops, and the error is a [*TaskError] of the task "new login". A check warns of
	// the changes that a host could not reverse. All hosts must set hrun_record.
	UndoOnLockout time.Duration

	// StrictCheck makes [Result.Drift] unknown if any task is not checked. By default, a task that can
	// never report a change, such as an assertion or a read-only command, does not count.
	StrictCheck bool

	// AllowDestroy consents to stages that destroy data; see [recipes.Stage.Confirm].
	AllowDestroy bool

	// Confirm is asked for that consent otherwise, before anything is changed, if a check
	// finds work in such stages. It gets their descriptions, and refuses by returning an
	// error. If it is nil, applying such a play is a [*ConsentError]. If only the run finds
	// the work, it is asked before that, and a refusal is a [*RefusedError] of every later change.
	Confirm func(ctx context.Context, losses []string) error

	// Approve, if set, is asked before each change, with the event that check mode would
	// report. An error fails the task with a [*RefusedError]. It may be asked several
	// times about one change.
	Approve func(planned report.Event) error

	// BeyondPlan is asked, one call at a time, if a task turns out to differ from the plan that
	// [Job.ApplyPlan] has begun to apply. If it returns true, the change is made, and listed in a
	// warning at the end. Otherwise, or if it is nil, the task fails with a [*RefusedError], and its
	// host is left half done. It is also asked about an input that differs when the run reads it, and
	// beforehand about [plan.Task.Varies], but not about a plan that is out of date from the start.
	BeyondPlan func(ctx context.Context, surprise *plan.StaleError) bool

	// StrictPlan treats every change that the plan does not show as such a difference. By default, a task
	// that was waiting or provisional makes the change that it needs, which a warning then lists. The steps
	// in [plan.Plan.Rollbacks] do so in either case.
	StrictPlan bool

	// Signers and HostKeys replace key files and known_hosts; see [sshx.Dialer].
	Signers  func(context.Context, inventory.Host) ([]ssh.Signer, error)
	HostKeys func(context.Context, inventory.Host) ([]ssh.PublicKey, error)

	// SSHConfig is the ssh_config(5) file for all hosts, as with ssh -F; "none" means no file.
	// Empty means the file that the inventory names, or else ~/.ssh/config and
	// /etc/ssh/ssh_config. Those two are not read if Signers, HostKeys or a dialer for SSH is
	// set, or for an inventory from [inventory.Parse].
	SSHConfig string

	// SSHPrompt answers a question of the system's ssh, such as that for a one-time code. The answer is
	// secret unless echo is set. SSHNotice shows a request such as that to touch a security key. The texts
	// may come from a host. Either may be nil, and they get one call at a time.
	//
	// See Connection.SSHProgram, which has no effect if Signers or HostKeys is set.
	SSHPrompt func(ctx context.Context, question string, echo bool) (string, error)
	SSHNotice func(text string)

	// Bastion looks up an entry of a connection's Via. Nil means
	// [inventory.Inventory.Bastion].
	Bastion func(hop string) (inventory.Host, bool)

	// Actor is the name that sshd logs for logins with an SSH CA. Empty means the user and
	// the host of this process.
	Actor string

	// Dialers adds kinds of connection, or replaces the built-in SSH and local ones.
	Dialers transport.ByKind

	// Pool keeps connections open between runs. Nil closes them when a run ends.
	Pool *pool.Pool

	// CommandLine is for programs that have the flags of the hrun command. Hints then name
	// flags instead of options, and a canceled run waits for a reporter that blocks. If
	// the secrets come from a *secrets.Store, Play.Secrets has that type too. Runs also use
	// what the inventory's commands have printed earlier, so they must not overlap.
	CommandLine bool

	timing session.Timing // shortened by tests
}

func (o Options) audience() fault.Audience {
	if o.CommandLine {
		return fault.Command
	}
	return fault.Program
}

// undoOnLockout leaves time for at least one new login.
func (o Options) undoOnLockout() time.Duration {
	if o.UndoOnLockout <= 0 {
		return 0
	}
	return max(o.UndoOnLockout, 5*time.Second)
}

func (o Options) sshConfig() *sshx.Config {
	return &sshx.Config{
		File:       o.SSHConfig,
		NoDefaults: o.replacesSSHFiles(),
		NoTimeouts: o.DialTimeout > 0,
	}
}

// replacesSSHFiles reports whether the program decides about logins, and not the user's SSH setup.
func (o Options) replacesSSHFiles() bool {
	return o.Signers != nil || o.HostKeys != nil || o.Dialers[inventory.SSH] != nil
}
