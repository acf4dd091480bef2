package vboxtest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
)

// diskFormat is the whole content of a disk's file.
const diskFormat = "<<< a disk of so many MiB: %d\n"

// MakeDisk makes a disk of size MiB. It fails if the file exists.
func MakeDisk(path string, size int) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, diskFormat, size)
	return errors.Join(err, f.Close())
}

func diskSize(path string) (size int, err error) {
	content, err := os.ReadFile(path)
	if err == nil {
		_, err = fmt.Sscanf(string(content), diskFormat, &size)
	}
	return size, err
}

func (c *call) showDisk(path string) error {
	size, err := diskSize(path)
	if err == nil {
		c.print("Capacity:       %d MBytes\n", size)
	}
	return err
}

// user returns a machine that a medium is attached to, or nil.
func (w *World) user(path string) *Machine {
	for _, m := range w.Machines {
		for _, t := range m.Controllers {
			if !m.Inaccessible && slices.Contains(slices.Collect(maps.Values(t.Slots)), path) {
				return m
			}
		}
	}
	return nil
}

// unused fails unless a medium exists and is not attached.
func (w *World) unused(path string) error {
	if w.user(path) != nil {
		return errInUse
	}
	_, err := os.Stat(path)
	return err
}

func (w *World) resize(path string, want int) error {
	if m := w.user(path); m != nil && !m.Off() {
		return errLocked
	}
	if size, err := diskSize(path); err != nil || want < size {
		return cmp.Or(err, errInvalid)
	}
	return os.WriteFile(path, fmt.Appendf(nil, diskFormat, want), 0o600)
}

func (w *World) deleteDisk(path string) error {
	_, err := diskSize(path)
	if err := cmp.Or(err, w.unused(path)); err != nil {
		return err
	}
	return os.Remove(path)
}

// attach puts a medium into a slot. In a running machine, only a DVD can be changed.
func (w *World) attach(m *Machine, controller string, port int, class, path string) error {
	i := slices.IndexFunc(m.Controllers, func(t *Controller) bool { return t.Name == controller })
	if _, err := os.Stat(path); err != nil || i < 0 {
		return cmp.Or(err, errInvalid)
	}
	t, slot := m.Controllers[i], fmt.Sprintf("%d-0", port)
	ports, _ := t.capacity()
	switch _, drive := t.Slots[slot]; {
	case port >= ports, !m.Off() && (class != "dvddrive" || !drive):
		return errInvalid
	case class == "hdd" && w.user(path) != nil:
		return errInUse
	}
	t.Ports, t.Slots = max(t.Ports, port+1), with(t.Slots, slot, path)
	return nil
}

// capacity returns how many ports the controller can have, and how many devices each takes.
func (t *Controller) capacity() (ports, devices int) {
	if t.Type == "IntelAhci" {
		return 30, 1
	}
	return 2, 2
}
