package runner

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/runner/internal/connect/container"
	"github.com/hrun-dev/hrun/runner/internal/connect/credentials"
	"github.com/hrun-dev/hrun/runner/internal/connect/systemssh"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
	"github.com/hrun-dev/hrun/runner/internal/event/mask"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// request is the state of one [Job] or [Selection]: the client's options, resolved.
type request struct {
	inv      *inventory.Inventory
	options  Options
	secrets  *credentials.Secrets
	store    *secrets.Store         // that recipes get as it is; see Options.CommandLine
	limit    func(host string) bool // nil means all hosts
	warnings []string               // about the control node

	staleCaches *stalecaches.Memory // of the client

	// mask has all secrets so far, for text that does not pass through the engine. A run
	// adds to it, but masks with a set of its own: the digests of a saved plan must not
	// depend on earlier runs, or on the passwords of hosts outside the play.
	mask mask.Mask

	sshConfig *sshx.Config // renewed by prepareLogins
	user      systemssh.User
}

func (c *Client) request(ctx context.Context, dryRun bool) (*request, error) {
	source := c.options.Secrets
	if source == nil && c.inv.Dir() != "" {
		source = secrets.New(secrets.Beside(c.inv.Dir()), false)
	}
	q := &request{inv: c.inv, options: c.options, staleCaches: c.staleCaches, user: systemssh.User{Ask: c.options.SSHPrompt, Tell: c.options.SSHNotice}}
	if !c.options.CommandLine { // a command has already read the parameters of this run
		q.inv = isolated(c.inv)
	}
	q.secrets = credentials.NewSecrets(source, dryRun, c.options.Conceal, &q.mask.Set)
	if store, ok := source.(*secrets.Store); ok && c.options.CommandLine {
		q.store = store
		if dryRun {
			q.store = store.DryRun()
		}
		q.mask.Follow(q.store.Known)
	}
	for _, h := range roster.Hosts(c.inv) {
		q.mask.AddHost(h)
	}
	q.mask.FollowSet(secret.Of(c.inv))
	if build := program.BuildOf(ctx); build.AdHoc || build.MasksStore {
		q.secrets.ReadAll(ctx)
	}
	if c.options.Limit == "" {
		return q, nil
	}
	names, err := q.matchLimit(ctx)
	if err != nil {
		return nil, q.abort(err)
	}
	matched := map[string]bool{}
	for _, name := range names {
		matched[name] = true
	}
	q.limit = func(host string) bool { return matched[host] }
	return q, nil
}

// isolated returns a view of the inventory whose commands have their own output, which no other run supplies or expires.
func isolated(inv *inventory.Inventory) *inventory.Inventory {
	view := inv.For(inventory.Run{})
	roster.Unwrap(view.Roster(inventory.Host{})).Resolver().Isolate()
	return view
}

// engine returns the engine for one run.
func (q *request) engine(ctx context.Context, check bool, approve func(report.Event) error, out report.Reporter) engine.Engine {
	o := q.options
	return engine.Engine{
		Dialer: q.dialer(ctx), Reporter: out, Known: q.secrets.Known(), Learned: &q.mask.Set, Check: check, Approve: approve,
		Limit: q.limit, LimitText: o.Limit, Forks: o.Forks, Tries: o.Tries, Serial: o.Serial, MaxFail: o.MaxFail,
		DialTimeout: o.DialTimeout, LockWait: o.LockWait, FactTimeout: o.FactTimeout, TaskTimeout: max(0, o.TaskTimeout),
		Audience: o.audience(), Patient: o.CommandLine, Timing: o.timing, Accepted: q.accepts, Refused: q.refuses, StrictCheck: o.StrictCheck,
		HostRecord: q.hostRecord(ctx), UndoOnLockout: o.undoOnLockout(), StaleCaches: q.staleCaches,
	}
}

// inventory returns the inventory with its sources bound to the context.
func (q *request) inventory(ctx context.Context) *inventory.Inventory {
	return q.inv.For(inventory.Run{
		Context: ctx,
		Kinds:   slices.Collect(maps.Keys(q.options.Dialers)),
		Secret: func(name string) (string, error) {
			value, err := q.secrets.Read(ctx, name)
			return value.Reveal(), err
		},
	})
}

// playSecrets returns the value of Play.Secrets.
func (q *request) playSecrets(ctx context.Context) recipes.Secrets {
	if q.store != nil {
		return q.store
	}
	return q.secrets.ForRecipes(ctx)
}

// dialer reaches each host in the way that the inventory names.
func (q *request) dialer(ctx context.Context) transport.Dialer {
	overSSH := q.ssh(ctx)
	kinds := transport.ByKind{inventory.SSH: overSSH, inventory.Local: local.Dialer{}}
	if !q.options.replacesSSHFiles() {
		kinds[inventory.SSH] = q.systemSSH(overSSH)
	}
	for _, k := range connkind.All() {
		if !k.Container {
			continue
		}
		kinds[inventory.Kind(k.Name)] = container.Dialer{}
		for _, plugin := range k.Aliases {
			if d := q.options.Dialers[inventory.Kind(plugin)]; d != nil { // the inventory shortens these names
				kinds[inventory.Kind(k.Name)] = d
			}
		}
	}
	maps.Copy(kinds, q.options.Dialers)
	if q.options.Pool != nil {
		return q.options.Pool.Dialer(kinds, overSSH.Inventory)
	}
	return kinds
}

func (q *request) ssh(ctx context.Context) *sshx.Dialer {
	o := q.options
	if o.Bastion == nil {
		o.Bastion = q.inventory(ctx).Bastion
	}
	return &sshx.Dialer{
		Inventory: o.Bastion, Signers: o.Signers, HostKeys: o.HostKeys, Operator: o.Actor, Config: q.sshConfig,
		Authority: func(name string) (ssh.Signer, error) { return q.secrets.CA(ctx, name) },
		Warn: func(text string) {
			if !q.accepts("", warning.SSHSetup) {
				q.warn(errors.New(q.mask.Text(text)))
			}
		},
	}
}

// systemSSH returns the dialer that chooses between the system's ssh and the built-in client.
func (q *request) systemSSH(builtIn *sshx.Dialer) *systemssh.Dialer {
	o := q.options
	return &systemssh.Dialer{
		BuiltIn: builtIn, Bastion: builtIn.Inventory, Config: o.SSHConfig, User: &q.user, AlwaysNew: o.Pool != nil,
		Timeout: cmp.Or(max(o.DialTimeout, 0), engine.DefaultDialTimeout), FixedTimeout: o.DialTimeout > 0,
	}
}

// prepareLogins reads what logins to the hosts need, without contacting any.
func (q *request) prepareLogins(ctx context.Context, inv *inventory.Inventory, hosts []string) error {
	q.sshConfig = q.options.sshConfig()
	builtIn := q.ssh(ctx)
	system := q.systemSSH(builtIn)
	isBuiltIn := func(h inventory.Host) bool {
		serves, whyNot := system.Serves(h)
		if whyNot != nil {
			builtIn.Warn(whyNot.Error())
		}
		if !serves || q.options.replacesSSHFiles() {
			return true
		}
		for _, text := range system.Outdated(ctx, h) {
			builtIn.Warn(text)
		}
		return false
	}
	if err := credentials.PrepareLogins(ctx, inv, hosts, builtIn, isBuiltIn); err != nil {
		return q.abort(err)
	}
	return nil
}

func (q *request) includes(host string) bool { return q.limit == nil || q.limit(host) }

// reporter combines the reporter from the options with additional ones.
func (q *request) reporter(also []report.Reporter) report.Reporter {
	all := append([]report.Reporter{q.options.Reporter}, also...)
	return report.Tee(slices.DeleteFunc(all, func(r report.Reporter) bool { return r == nil })...)
}

// warn passes each warning on once.
func (q *request) warn(warning error) {
	if slices.Contains(q.warnings, warning.Error()) {
		return
	}
	q.warnings = append(q.warnings, warning.Error())
	if q.options.Warn != nil {
		q.options.Warn(warning)
	}
}

// abort does for an error outside the engine what the engine does for its own: it masks
// the error, and lets the next run read the inventory's sources again.
func (q *request) abort(err error) error {
	inventory.EndRun(roster.Hosts(q.inv)...)
	errs := splitError(err)
	for i, e := range errs {
		errs[i] = q.mask.MaskError(e)
	}
	return newRunError(errs...)
}
