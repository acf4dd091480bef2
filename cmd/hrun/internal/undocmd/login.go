package undocmd

import (
	"cmp"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// login returns the user that the run's command line has named, if any. The history masks the name of a key.
func (p past) login() (login hostrecord.Login) {
	if p.run == nil {
		return login
	}
	given := flagsOf(p.run.Command)
	if given == nil {
		return login
	}
	extra, _ := extravars.LeavesOf(usable(given.Lookup("extra-vars"))...) // the flags may still tell
	login.User = cmp.Or(cmp.Or(usable(given.Lookup("user"))...), extra["ansible_user"])
	return login
}
