package forecasttest

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/postgresql"
)

func TestTasksThatUseAServerReachOtherMachines(t *testing.T) {
	const repository = "https://git.invalid/app"
	for name, c := range map[string]struct {
		task            tasks.Declarer
		reading, change effect.Reach
	}{
		"own server":    {postgresql.Role{Name: "app"}, effect.Machine, effect.Machine},
		"loopback":      {mysql.Database{Name: "app", Login: mysql.Login{Host: "127.0.0.1"}}, effect.Machine, effect.Machine},
		"socket":        {mysql.Database{Name: "app", Login: mysql.Login{Host: "db", Socket: "/run/db"}}, effect.Machine, effect.Machine},
		"other mysql":   {mysql.User{Name: "app", Login: mysql.Login{Host: "db"}}, effect.Network, effect.Network},
		"other grant":   {postgresql.Grant{Roles: []string{"app"}, Login: postgresql.Login{Host: "db"}}, effect.Network, effect.Network},
		"branch":        {git.Checkout{Path: "/srv/app", URL: repository, Version: "main"}, effect.Network, effect.Declared},
		"pinned commit": {git.Checkout{Path: "/srv/app", URL: repository, Version: strings.Repeat("a", 40)}, effect.Declared, effect.Declared},
	} {
		e := c.task.Effects("")
		if reading, change := effect.Reading(e), effect.Altering(e, false); reading != c.reading || change != c.change {
			t.Errorf("%s: its probe has the reach %d and its change %d, want %d and %d", name, reading, change, c.reading, c.change)
		}
	}
}
