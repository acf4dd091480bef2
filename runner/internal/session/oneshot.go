package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/transport"
)

// oneShotSession does a session's work as the become_user of some tasks. Each batch gets a new shell from the
// login user and the become method, and that shell has exited when the batch is over. So it is never
// outdated, and nothing of hrun's runs as that user while another task alters or removes the account.
type oneShotSession struct {
	*Session
	login program.Login
}

// oneShotFor returns the one-shot session for a login, or nil if its scripts run in the session's own shell.
func (s *Session) oneShotFor(l *program.Login) *oneShotSession {
	if l == nil || !l.Become.Enabled {
		return nil
	}
	if i := slices.IndexFunc(s.oneShots, func(g *oneShotSession) bool { return g.login == *l }); i >= 0 {
		return s.oneShots[i]
	}
	g := &oneShotSession{Session: &Session{manager: s.manager, cfg: s.cfg}, login: *l}
	g.become(s.account, l.Become)
	s.oneShots = append(s.oneShots, g)
	return g
}

// become says how the session gets its shells, given the account that it works for.
func (g *oneShotSession) become(of account, b inventory.Become) {
	host := of.host
	host.Connection.Become, host.Connection.State = b, "" // that directory is the login user's or root's
	g.close()
	g.account = g.manager.account(host)
	g.isOneShot, g.shares = true, of.conn
	g.uploads.options.OneShot, g.uploads.noSFTP = true, true
}

func (s *Session) closeOneShots() {
	for _, g := range s.oneShots {
		g.close()
	}
	s.oneShots = nil
}

// try calls work, which needs a new shell. If the host lacks the method's program and the login
// allows it, work is repeated with su, which asks root for no password.
func (g *oneShotSession) try(of account, work func() error) error {
	err := work()
	refused, ok := errors.AsType[*transport.BecomeError](err)
	if !ok || !g.login.MayUseSu || g.host.Connection.Become != g.login.Become || !isMissing(refused) {
		return err
	}
	g.become(of, inventory.Become{Enabled: true, User: g.login.Become.User, Method: "su", Flags: "-s /bin/sh"})
	again := work()
	if !Refused(again) {
		return again
	}
	g.become(of, g.login.Become)
	if su, _ := errors.AsType[*transport.BecomeError](again); su.Reason == transport.BecomeFailed && !isMissing(su) {
		return again // such as a user who does not exist
	}
	return err
}

// isMissing reports whether env(1) has not found the method's program.
func isMissing(e *transport.BecomeError) bool {
	return slices.ContainsFunc(strings.Split(e.Stderr, "\n"), func(line string) bool {
		return strings.HasPrefix(line, "env: ") && strings.Contains(line, cmp.Or(e.Method, "sudo"))
	})
}

// run runs a batch for a session. A refusal of the become method fails its tasks and not the host,
// since an earlier task may yet create the user.
func (g *oneShotSession) run(ctx context.Context, of *Session, b Batch, each func(Result)) error {
	err := g.try(of.account, func() error {
		g.lock.want = of.lock.want
		if err := g.connect(ctx, 1); err != nil {
			return err
		}
		err := g.do(ctx, b, each)
		if err == nil {
			g.shell.wire.Finish(grace)
		}
		g.closeShell()
		if err == nil {
			g.past.group = 0 // it has left nothing to kill
		}
		return err
	})
	if refused, ok := errors.AsType[*transport.BecomeError](err); ok {
		b.refuse(refused, each)
		return nil
	}
	if lost, ok := errors.AsType[*fault.HostError](err); ok && g.shares != nil && g.conn == nil {
		lost.Lost = true
	}
	return err
}

// store uploads a file that only the session's user can read.
func (g *oneShotSession) store(ctx context.Context, of account, body io.Reader) (path string, err error) {
	err = g.try(of, func() (err error) {
		if g.conn == nil {
			ctx, cancel := g.dialTime(ctx)
			defer cancel()
			g.conn, err = g.logIn(ctx)
			if err != nil {
				return err
			}
		}
		path, err = g.uploads.store(ctx, g.conn, g.manager.id, body)
		return err
	})
	return path, err
}

// refuse fails all tasks of a batch that has not run.
func (b *Batch) refuse(why error, each func(Result)) {
	fail := func(kind Kind, id int) { each(Result{Kind: kind, ID: id, Status: 1, Stderr: why.Error(), Err: why}) }
	if len(b.Chain) > 0 {
		fail(Applied, b.Chain[0].ID)
		each(Result{Kind: Stale, ID: len(b.Probes)})
		return
	}
	for _, p := range b.Probes {
		fail(Probed, p.ID)
	}
	for i := range b.Scripts {
		fail(Ran, i)
	}
}
