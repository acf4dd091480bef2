package vboxtest

import (
	"os"
	"strings"
)

// locked reports whether a machine is on, or was until just now.
func (m *Machine) locked() bool {
	if m.Unlocking > 0 {
		m.Unlocking--
		return true
	}
	return !m.Off() && m.State != "saved"
}

func (c *call) start(m *Machine) error {
	if m.locked() {
		return errLocked
	}
	for _, a := range m.Adapters {
		if a.Kind == "hostonly" && c.interfaceAt(a.HostOnly) < 0 || a.Kind == "intnet" && a.Network == "" {
			return errInvalid
		}
	}
	if log, isFile := strings.CutPrefix(m.SerialMode, "file,"); isFile && m.Serial != "" {
		if err := os.WriteFile(log, []byte(c.Guests[m.Name].Console), 0o600); err != nil {
			return err
		}
	}
	m.State, m.Properties = "running", nil
	c.tell(m)
	return nil
}

func (w *World) control(m *Machine, action string) error {
	switch guest, button := w.Guests[m.Name], action == "acpipowerbutton"; {
	case m.Off(), m.State == "saved":
		return errInvalid
	case button && guest.Crashes:
		m.State, m.Properties, m.Unlocking = "aborted", nil, 1
	case button && guest.Deaf:
	case button, action == "poweroff":
		m.State, m.Properties, m.Unlocking = "poweroff", nil, 1
	case action == "resume" && m.State == "paused":
		m.State = "running"
	default:
		return errInvalid
	}
	return nil
}
