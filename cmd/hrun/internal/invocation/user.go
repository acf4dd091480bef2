package invocation

import (
	"cmp"
	"os"
	"os/user"
)

// Actor returns the invoking user as USER@HOST, looking through sudo(8).
func (in *Invocation) Actor() string {
	who := cmp.Or(CurrentUser(), "unknown")
	if person := in.Config.Getenv("SUDO_USER"); person != "" && os.Geteuid() == 0 {
		who = person
	}
	if host, err := os.Hostname(); err == nil {
		who += "@" + host
	}
	return who
}

// CurrentUser returns the current user's name, or "" if it is unknown.
func CurrentUser() string {
	u, err := user.Current()
	if err != nil {
		return ""
	}
	return u.Username
}
