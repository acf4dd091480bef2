package converge

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/transport"
)

// A host that does not let the login user become root is useless to a recipe, but a flow may go on:
//
//	- command: id                                  # fails, since sudo refuses
//	  become: true
//	  ignore_errors: true
//	- command: id                                  # runs as the login user
//
// Invariant: a refusal fails only the steps that need that account. Work that needs just any shell falls
// back to that of the login user.

// accountRefused reports whether an error says that the host's own shell has been refused.
func accountRefused(err error) bool {
	e, ok := errors.AsType[*fault.HostError](err)
	return ok && session.Refused(e)
}

// refusalDriver is a driver that tells a flow which of its errors are refusals.
type refusalDriver struct{ program.Driver }

func (d refusalDriver) Do(s *program.Step, ahead program.Lookahead) (program.Outcome, error) {
	o, err := d.Driver.Do(s, ahead)
	_, waits := err.(*program.Waiting)
	if e, ok := errors.AsType[*transport.BecomeError](err); ok && !waits {
		password := e.Reason == transport.PasswordNeeded || e.Reason == transport.PasswordWrong
		err = &program.Refusal{Err: err, Cause: e, Password: password, Stderr: e.Stderr}
	}
	return o, err
}

// noteRefusal remembers whether work in the current account has ended with a refusal.
func (h *Host) noteRefusal(err error) {
	h.refused = slices.DeleteFunc(h.refused, func(in inventory.Host) bool { return sameAccount(in, h.inventory) })
	if accountRefused(err) {
		h.refused = append(h.refused, h.inventory)
		h.seen.reset(h.items)
	}
}

// refuses reports whether the last attempt to work in an account was refused.
func (h *Host) refuses(in inventory.Host) bool {
	in.Connection.Scope = h.inventory.Connection.Scope
	return slices.ContainsFunc(h.refused, func(other inventory.Host) bool { return sameAccount(in, other) })
}

// asLogin returns the host as it connects without becoming anyone.
func asLogin(in inventory.Host) inventory.Host {
	in.Connection.Become = inventory.Become{}
	return in
}

// hasOwnShell reports whether a step runs as its user, whichever account the host is in.
func hasOwnShell(s *program.Step) bool {
	return s.Login != nil && s.Login.Become.Enabled
}

// inAnyAccount is for work that needs a shell, but no particular user. If the current account is
// refused, it calls work in that of the login user, and says so.
func (h *Host) inAnyAccount(work func(asLoginUser bool) error) error {
	own := h.inventory
	if !h.refuses(own) {
		if err := work(false); !h.refuses(own) {
			return err
		}
	}
	h.redirect(asLogin(own))
	defer h.redirect(own)
	return work(true)
}

// inAccountOf is like inAnyAccount if the step allows that.
func (h *Host) inAccountOf(s *program.Step, work func(asLoginUser bool) error) error {
	if s.On == nil && !hasOwnShell(s) {
		return work(false)
	}
	return h.inAnyAccount(work)
}
