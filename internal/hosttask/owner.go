package hosttask

import "github.com/hrun-dev/hrun/tasks/sh"

// LoginOwner returns a shell word for chown(1) that names a user and that user's login group. "USER:"
// means the same to GNU and BusyBox, but leaves the group alone with uutils.
func LoginOwner(user string) sh.Script {
	return sh.Word(user+":") + `"$(` + sh.Cmd("id", "-g", "--", user) + `)"`
}
