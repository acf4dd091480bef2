package vm

import (
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
)

// administrator returns the login user of a machine.
func (s seeder) administrator(host inventory.Host) cloudinit.User {
	user := cloudinit.Administrator(host.Connection.User, s.access.authorized(host, s.machines)...)
	if s.SudoPassword != nil {
		user.Sudo, user.Password, user.LockPassword = "ALL=(ALL) ALL", *s.SudoPassword, cloudinit.Off
	}
	return user
}

// warnOfSudo warns once of each login user who needs no password to become root.
func (p Parameters) warnOfSudo(play *recipes.Play, machines []inventory.Host, particular map[string]Machine) {
	for _, m := range machines {
		if user := m.Connection.User; p.SudoPassword == nil && user != "root" && particular[m.Name].UserData == "" {
			play.Warn("%s", warning.PasswordlessSudo.Labelf("anyone who logs in as the shared user %s becomes root without a password. To require one, set vm.sudo_password", user))
		}
	}
}
