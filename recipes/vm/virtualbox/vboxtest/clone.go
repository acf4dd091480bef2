package vboxtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// clone copies a machine with its disks, extra data and guest properties.
func (c *call) clone(base *Machine, name, id, parent string) error {
	m := &Machine{}
	text, err := json.Marshal(base)
	if err := cmp.Or(err, json.Unmarshal(text, m)); err != nil {
		return err
	}
	m.Name, m.UUID, m.Folder, m.State = name, id, filepath.Join(parent, name), "poweroff"
	if _, err := os.Stat(m.settings()); err == nil || c.Machine(id) != nil || base.State == "running" {
		return errInUse
	}
	if err := os.MkdirAll(m.Folder, 0o755); err != nil {
		return err
	}
	disks := 0
	for _, t := range m.Controllers {
		for _, slot := range slices.Sorted(maps.Keys(t.Slots)) {
			if !strings.HasSuffix(t.Slots[slot], ".vdi") {
				continue
			}
			size, err := diskSize(t.Slots[slot])
			if err != nil {
				return err
			}
			file := name + ".vdi"
			if filepath.Base(t.Slots[slot]) != base.Name+".vdi" {
				disks++
				file = fmt.Sprintf("%s-disk%d.vdi", name, disks)
			}
			t.Slots[slot] = filepath.Join(m.Folder, file)
			if err := MakeDisk(t.Slots[slot], size); err != nil {
				return err
			}
		}
	}
	c.Machines = append(c.Machines, m)
	return os.WriteFile(m.settings(), []byte("<VirtualBox/>\n"), 0o600)
}

func (c *call) unregister(m *Machine) error {
	if m.locked() {
		return errLocked
	}
	c.Machines = slices.DeleteFunc(c.Machines, func(other *Machine) bool { return other == m })
	return nil
}
