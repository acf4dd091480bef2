package typed

import "github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"

// serviceRule converts service, or systemd.
func serviceRule(systemd bool) Rule {
	return func(c *Call) (w Work) {
		if !systemd && c.Choice("use", "auto") != "auto" {
			return c.Refuse("it sets use")
		}
		if c.Choice("scope", "system") != "system" {
			return c.Refuse("no task manages a user's services")
		}
		name, state := gocode.F("Name", c.Text("name")), gocode.F("State", stateOf(c, "service", "started", "stopped", "restarted", "reloaded"))
		boot := c.Has("enabled") || c.Has("masked")
		wanted, only := boot || c.Has("state"), gocode.F("Systemd", gocode.Bool(systemd))
		switch {
		case !wanted && !c.Flag("daemon_reload", false):
			return c.Refuse("it only reads a status")
		case !wanted && c.Has("name") && c.Kept:
			return c.Refuse("its status is read")
		case !wanted:
			name.Value, only.Value = gocode.Expr{}, gocode.Expr{}
			c.Honor("changed_when")
		}
		if c.Handler {
			if boot {
				return c.Refuse("a handler's action cannot enable or mask a service")
			}
			return Work{Action: gocode.Struct("service.Action", name, state, only, gocode.F("DaemonReload", c.Bool("daemon_reload", false)))}
		}
		if c.Flag("daemon_reload", false) {
			w.Tasks = append(w.Tasks, gocode.Struct("service.DaemonReload"))
		}
		if wanted {
			enabled, masked := gocode.F("Enabled", optionalBool(c, "enabled")), gocode.F("Masked", optionalBool(c, "masked"))
			w.Tasks = append(w.Tasks, gocode.Struct("service.Service", name, state, enabled, masked, only))
		}
		return w
	}
}
