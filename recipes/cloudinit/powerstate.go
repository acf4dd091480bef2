package cloudinit

import (
	"fmt"
	"time"
)

// PowerState reboots or stops a machine at the end of its first boot. The zero
// value does nothing.
type PowerState struct {
	Mode      string        // "reboot", "poweroff" or "halt"; empty means none, whatever else is set
	Delay     time.Duration // in whole minutes; 0 is at once
	Message   string        // shown to logged-in users; empty means none
	Timeout   time.Duration // how long to wait for cloud-init to exit, in whole seconds; 0 means 30 s
	Condition Command       // act only if this exits 0; the zero value means always
}

// mapping returns the cloud-config key "power_state".
func (p PowerState) mapping() (m mapping) {
	if p.Mode == "" {
		return nil
	}
	m.text("mode", p.Mode)
	m.number("delay", int(p.Delay/time.Minute))
	m.text("message", p.Message)
	m.number("timeout", int(p.Timeout/time.Second))
	if p.Condition.none() {
		m.flag("condition", true)
	} else {
		m.set("condition", p.Condition.node())
	}
	return m
}

func (p PowerState) validate() error {
	switch p.Mode {
	case "":
		return nil
	case "reboot", "poweroff", "halt":
	default:
		return fmt.Errorf("power state: invalid mode %q; use reboot, poweroff or halt", p.Mode)
	}
	if p.Delay < 0 || p.Delay%time.Minute != 0 {
		return fmt.Errorf("power state: the delay %s is not in whole minutes", p.Delay)
	}
	if p.Timeout < 0 || p.Timeout%time.Second != 0 {
		return fmt.Errorf("power state: the timeout %s is not in whole seconds", p.Timeout)
	}
	return nil
}
