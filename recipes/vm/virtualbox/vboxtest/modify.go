package vboxtest

import (
	"fmt"
	"slices"
	"strings"
)

// modify applies the options of modifyvm: all of them, or none.
func (m *Machine) modify(args []string) error {
	if m.locked() {
		return errLocked
	}
	next := func() (arg string) {
		if len(args) > 0 {
			arg, args = args[0], args[1:]
		}
		return arg
	}
	changed := *m
	for len(args) > 0 {
		if err := changed.set(next(), next(), next); err != nil {
			return err
		}
	}
	*m = changed
	return nil
}

// set applies one option. Next returns its second value.
func (m *Machine) set(option, value string, next func() string) error {
	name := strings.TrimRight(option, "0123456789")
	switch n := number(option[len(name):]); {
	case option == "--cpuhotplug":
	case option == "--cpus":
		m.CPUs = number(value)
	case option == "--memory":
		m.Memory = number(value)
	case option == "--vram":
		m.VRAM = number(value)
	case option == "--uart1":
		m.Serial = fmt.Sprintf("0x%04x,%s", number(value), next())
	case option == "--uartmode1":
		m.SerialMode = value + "," + next()
	case n >= 1 && n <= len(m.Adapters):
		return m.Adapters[n-1].set(name, value, next)
	default:
		return errUsage
	}
	return nil
}

func (a *Adapter) set(option, value string, next func() string) error {
	switch option {
	case "--nic":
		a.Kind = value
	case "--cableconnected":
		a.Unplug = value == "off"
	case "--hostonlyadapter":
		a.HostOnly = value
	case "--intnet":
		a.Network = value
	case "--macaddress":
		a.MAC = value
	case "--natpf":
		return a.forward(value, next)
	default:
		return errUsage
	}
	return nil
}

// forward adds a rule with a new name or, after "delete", removes the one that is named.
func (a *Adapter) forward(rule string, next func() string) error {
	name, _, _ := strings.Cut(rule, ",")
	if rule == "delete" {
		name = next()
	}
	switch i := slices.IndexFunc(a.Forwards, func(f string) bool { return strings.HasPrefix(f, name+",") }); {
	case rule == "delete" && i >= 0:
		a.Forwards = slices.Concat(a.Forwards[:i], a.Forwards[i+1:])
	case rule != "delete" && i < 0:
		a.Forwards = slices.Sorted(slices.Values(append(a.Forwards, rule)))
	default:
		return errInvalid
	}
	return nil
}
