package user

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
)

// ForeignError reports that a user or group exists but is not local.
type ForeignError struct{ Kind, Name string } // Kind is "user" or "group"

func (e *ForeignError) Error() string {
	return fmt.Sprintf("%s %s is not local; manage it in the nsswitch.conf(5) source that provides it", e.Kind, e.Name)
}

// UnknownGroupError reports that one of a user's groups is not in /etc/group.
// An earlier task may still create it.
type UnknownGroupError struct{ User, Group string }

func (e *UnknownGroupError) Error() string {
	return fmt.Sprintf("user %s: there is no group %s in /etc/group", e.User, e.Group)
}

// ToolsError reports that the host lacks the tools to manage users and groups.
type ToolsError struct{}

func (*ToolsError) Error() string { return passwd.ErrTools.Error() }

// BusyError reports that running processes prevent removing a user or changing
// the UID or home directory. An earlier task may still stop them.
type BusyError struct{ User string }

func (e *BusyError) Error() string {
	return fmt.Sprintf("user %s has running processes: stop them first, for example by stopping the units that run as this user", e.User)
}

// TakenError reports that the desired UID or GID is already in use.
type TakenError struct {
	Kind, Name string // Kind is "user" or "group"
	ID         int64
	By         string // the user or group that has the ID
}

func (e *TakenError) Error() string {
	return fmt.Sprintf("%s %s: the id %d belongs to %s: choose a free id, or change that %s first", e.Kind, e.Name, e.ID, e.By, e.Kind)
}

// PrimaryError reports that a group cannot be removed because it is a user's
// primary group.
type PrimaryError struct{ Group, User string }

func (e *PrimaryError) Error() string { return passwd.StillPrimary(e.Group, e.User).Error() }
