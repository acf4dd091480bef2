package program

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ActionAs returns an action that runs as another user. The record that it is pending stays with the
// user that hrun runs as.
func ActionAs(user string, action tasks.Action) tasks.Action {
	if _, refuses := action.(tasks.Refuser); refuses {
		return refuserAs{actionAs{user, action}}
	}
	return actionAs{user, action}
}

// UserOf undoes [ActionAs]. The user is empty for other actions.
func UserOf(action tasks.Action) (user string, inner tasks.Action) {
	switch a := action.(type) {
	case actionAs:
		return a.User, a.Action
	case refuserAs:
		return a.User, a.Action
	}
	return "", action
}

type actionAs struct {
	User   string
	Action tasks.Action
}

func (a actionAs) Do() sh.Script { return runas.Task(a.User, a.Action.Do()) }

// Paid is empty, because sudo would drop the variables that the inner action's script reads.
func (actionAs) Paid() sh.Script { return "" }

func (a actionAs) Validate() error {
	switch inner := a.Action.(type) {
	case nil:
		return errors.New("it has no action")
	case tasks.Rebooter:
		return errors.New("a reboot cannot run as another user; use Host.Become")
	case interface{ Validate() error }:
		return errors.Join(runas.Check(a.User), inner.Validate())
	}
	return runas.Check(a.User)
}

func (a actionAs) Secrets() []sh.Secret {
	if s, ok := a.Action.(tasks.Secretive); ok {
		return s.Secrets()
	}
	return nil
}

type refuserAs struct{ actionAs }

func (a refuserAs) Fits() sh.Script { return runas.Task(a.User, a.Action.(tasks.Refuser).Fits()) }
