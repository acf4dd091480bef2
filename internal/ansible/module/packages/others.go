package packages

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
)

func through(m packages.Manager) func(*module.Call) (module.Result, error) {
	return func(c *module.Call) (module.Result, error) {
		names := installer.Names(c, "name")
		state := c.Choice("state", "present", "installed", "latest", "absent", "removed")
		set := packages.Set{Manager: m, Recommends: !c.Bool("disable_recommends", true), Purge: m == packages.APK || c.Bool("remove_nosave", false)}
		var all []tasks.Task
		if c.Bool("update_cache", false) {
			update := map[packages.Manager]installer.Work{
				packages.APK:    {Title: "apk update", Do: "apk update"},
				packages.Zypper: {Title: "zypper refresh", Do: "zypper --non-interactive refresh"},
				packages.Pacman: {Title: "pacman --sync --refresh", Do: "pacman --sync --refresh"},
			}[m]
			update.Alters = effect.PackageLists.All()
			all = append(all, update)
		} else if m != packages.Zypper { // which refreshes by itself
			set.CacheAge = 10 * 365 * 24 * time.Hour
		}
		switch upgrade := c.Bool("upgrade", false); {
		case upgrade && len(names) > 0:
			c.Exclusive("name", "upgrade")
		case upgrade || m == packages.Zypper && state == "latest" && slices.Equal(names, []string{"*"}):
			all = append(all, packages.Upgraded{CacheAge: set.CacheAge})
		case len(names) == 0:
			_, err := c.Do(all...)
			return nil, err
		case state == "latest":
			set.Latest = names
			all = append(all, set)
		case state == "absent" || state == "removed":
			set.Absent = names
			all = append(all, set)
		default:
			set.Names = names
			all = append(all, set)
		}
		o, err := c.Do(all...)
		return module.Result{"changed": err == nil && o.Changed}, err
	}
}
