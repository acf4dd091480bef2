package user

import "fmt"

// ForeignError says that the host knows a name, but not from its own files.
type ForeignError struct{ Kind, Name string } // Kind is "user" or "group"

func (e *ForeignError) Error() string {
	return fmt.Sprintf("%s %s is not local; manage it in the nsswitch.conf(5) source that provides it", e.Kind, e.Name)
}

// UnknownGroupError says that a user shall be in a group that is not in
// /etc/group. An earlier task may be about to make it.
type UnknownGroupError struct{ User, Group string }

func (e *UnknownGroupError) Error() string {
	return fmt.Sprintf("user %s: there is no group %s in /etc/group", e.User, e.Group)
}

// ToolsError says that the host has no tools to change users and groups with.
type ToolsError struct{}

func (*ToolsError) Error() string {
	return "the host has no useradd(8): install the package passwd (Debian) or shadow (Alpine)"
}

// BusyError says that a user has processes, and so cannot be removed, or get another
// number or home directory. An earlier task may be about to end them.
type BusyError struct{ User string }

func (e *BusyError) Error() string {
	return fmt.Sprintf("user %s has running processes: stop them first, for example by stopping the units that run as this user", e.User)
}

// TakenError says that a number that a user or a group shall have belongs to another.
type TakenError struct {
	Kind, Name string // Kind is "user" or "group"
	ID         int64
	By         string // the name of the one that has it
}

func (e *TakenError) Error() string {
	return fmt.Sprintf("%s %s: the id %d belongs to %s: choose a free id, or change that %s first", e.Kind, e.Name, e.ID, e.By, e.Kind)
}

// PrimaryError says that a group cannot be removed, because it is the primary group
// of a user.
type PrimaryError struct{ Group, User string }

func (e *PrimaryError) Error() string {
	return fmt.Sprintf("group %s is the primary group of user %s: change the user's group or remove the user first", e.Group, e.User)
}
