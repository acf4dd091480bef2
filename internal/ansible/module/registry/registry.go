// Package registry lists the modules that hrun implements.
package registry

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/accounts"
	"github.com/hrun-dev/hrun/internal/ansible/module/commands"
	"github.com/hrun-dev/hrun/internal/ansible/module/databases"
	"github.com/hrun-dev/hrun/internal/ansible/module/facts"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/ansible/module/files"
	"github.com/hrun-dev/hrun/internal/ansible/module/firewalls"
	"github.com/hrun-dev/hrun/internal/ansible/module/keys"
	"github.com/hrun-dev/hrun/internal/ansible/module/network"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages"
	"github.com/hrun-dev/hrun/internal/ansible/module/pam"
	"github.com/hrun-dev/hrun/internal/ansible/module/services"
	"github.com/hrun-dev/hrun/internal/ansible/module/settings"
	"github.com/hrun-dev/hrun/internal/ansible/module/sshkeys"
	"github.com/hrun-dev/hrun/internal/ansible/module/system"
)

// Modules returns the modules that work on hosts. The interpreter has those that only
// direct a play, such as set_fact.
func Modules() []module.Module {
	return filecall.FallingBack(filecall.Completing(slices.Concat(
		accounts.Modules(),
		commands.Modules(),
		databases.Modules(),
		facts.Modules(),
		files.Modules(),
		firewalls.Modules(),
		keys.Modules(),
		network.Modules(),
		packages.Modules(),
		pam.Modules(),
		services.Modules(),
		settings.Modules(),
		sshkeys.Modules(),
		system.Modules(),
	)))
}
