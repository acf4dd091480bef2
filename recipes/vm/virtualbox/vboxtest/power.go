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
	if m.State != "saved" {
		delete(m.Properties, asked)
	}
	m.State = "running"
	c.tell(m)
	return nil
}

func (w *World) control(m *Machine, action string) error {
	switch guest, button := w.Guests[m.Name], action == "acpipowerbutton"; {
	case m.Off(), m.State == "saved":
		return errInvalid
	case button && guest.Crashes:
		m.State, m.Unlocking = "aborted", 2
	case button && guest.Deaf:
	case button:
		delete(m.Properties, network+"Count")
		m.State, m.Unlocking = "poweroff", 2
	case action == "poweroff":
		m.State, m.Unlocking = "poweroff", 1
	case action == "resume" && m.State == "paused":
		m.State = "running"
	default:
		return errInvalid
	}
	return nil
}
