package typed

import (
	"math"
	"strconv"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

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
		wanted, only := c.Has("enabled") || c.Has("masked") || c.Has("state"), gocode.F("Systemd", gocode.Bool(systemd))
		switch {
		case !wanted && !c.Flag("daemon_reload", false):
			return c.Refuse("it only reads a status")
		case !wanted:
			name.Value, only.Value = gocode.Expr{}, gocode.Expr{}
			c.Honor("changed_when")
		}
		if c.Handler {
			if c.Has("masked") || !c.Flag("enabled", true) {
				return c.Refuse("a handler's action cannot disable or mask a service")
			}
			if wanted := c.Choice("state", ""); wanted != "restarted" && wanted != "reloaded" {
				return c.Refuse(alwaysChanges)
			}
			enable := gocode.F("Enable", gocode.Bool(c.Has("enabled")))
			return Work{Action: gocode.Struct("service.Action", name, state, enable, only, gocode.F("DaemonReload", c.Bool("daemon_reload", false)))}
		}
		if c.Flag("daemon_reload", false) {
			w.Tasks = append(w.Tasks, gocode.Struct("service.DaemonReload"))
		}
		if wanted {
			enabled, masked := gocode.F("Enabled", optional(c, "enabled", Bool)), gocode.F("Masked", optional(c, "masked", Bool))
			w.Tasks = append(w.Tasks, gocode.Struct("service.Service", name, state, enabled, masked, only))
		}
		return w
	}
}

// waitRule converts a wait for a port. A wait counts as a change for whatever depends on it.
func waitRule(c *Call) (w Work) {
	state := c.Choice("state", "started")
	closed := state == "stopped" || state == "absent"
	delay, fixed := c.Get("delay", Int, gocode.Int(0)).Const.(int)
	timeout := c.Get("timeout", Int, gocode.Int(300))
	port := c.Get("port", Int, gocode.Expr{})
	switch {
	case port.IsZero() || port.Const == 0 || !closed && state != "started" && state != "present":
		return c.Refuse("only a wait for a port to open or close has a typed task")
	case c.Notifies:
		return c.Refuse("its result matters")
	case !fixed || delay < 0:
		return c.Refuse("delay is not a constant")
	case delay > 0:
		sleep := gocode.F("Line", gocode.String("sleep "+strconv.Itoa(delay)))
		w.Tasks = append(w.Tasks, gocode.Struct("command.Exec", sleep, gocode.F("Uncounted", gocode.Bool(true))))
	}
	if n, constant := port.Const.(int); !constant {
		port = gocode.Call("uint16", port)
	} else if n < 0 || n > math.MaxUint16 {
		return c.Refuse("the port is not valid")
	}
	c.Honor("changed_when", "msg")
	open := gocode.Struct("condition.Port",
		gocode.F("Host", c.Text("host")), gocode.F("Number", port), gocode.F("Not", gocode.Bool(closed)),
		gocode.F("Within", atLeastASecond(c.Get("connect_timeout", Int, gocode.Int(5)), 0)))
	w.Tasks = append(w.Tasks, gocode.Call("wait.For", open, atLeastASecond(timeout, delay)))
	return w
}

// atLeastASecond returns the difference of two numbers of seconds as a time.Duration.
func atLeastASecond(seconds gocode.Expr, less int) gocode.Expr {
	if n, constant := seconds.Const.(int); constant {
		return secondsOf(max(n-less, 1))
	}
	if less != 0 {
		seconds = gocode.Binary(seconds, "-", gocode.Int(less))
	}
	return gocode.Binary(gocode.Call("time.Duration", gocode.Call("max", seconds, gocode.Int(1))), "*", gocode.Code("time.Second"))
}
